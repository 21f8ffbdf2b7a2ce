namespace Catga.Compare.Load.Application;

/// <summary>A command that does nothing, on the leader.</summary>
internal sealed record PingLeader(long Number) : ICommand;

// With [ForwardToLeader], the replica on PostgreSQL would elect a leader too.
[NotTransactional]
internal sealed class PingLeaderHandler : IRequestHandler<PingLeader>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(PingLeader request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success());
}
