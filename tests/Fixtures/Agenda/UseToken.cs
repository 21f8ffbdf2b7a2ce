using Catga;
using Catga.Cluster;

namespace Agenda;

/// <summary>Checks a fencing token, by default that of the leader, and answers with it.</summary>
public sealed record UseToken(long? Token) : ICommand<long>;

[ForwardToLeader]
[Transactional]
internal sealed class UseTokenHandler(INotes notes, LeadershipScope leadership) : IRequestHandler<UseToken, long>
{
    public async ValueTask<CatgaResult<long>> HandleAsync(UseToken request, CancellationToken cancellationToken)
    {
        long token = request.Token ?? leadership.FencingToken.Value;
        CatgaResult<Unit> fence = await notes.CheckFenceAsync(new FencingToken(token), cancellationToken);
        return fence.Error is { } error ? error : token;
    }
}
