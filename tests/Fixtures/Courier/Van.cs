using Catga;
using Catga.Cluster;
using Catga.Jobs;
using Microsoft.Extensions.Hosting;

namespace Courier;

/// <summary>The state of a claim. Each replica claims the van with its own name.</summary>
internal sealed class Van;

internal sealed class VanClaim(IKeyClaims<Van> claims, Replica replica) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await using KeyClaim claim = await claims.ClaimAsync(replica.Name, new Van(), stoppingToken);
                using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(claim.Lost, stoppingToken);
                await Task.Delay(Timeout.Infinite, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (CatgaException)
            {
                // There was no leader in time.
            }
        }
    }
}

// The queue is that of the replica that does not own the van, so an enqueued command is forwarded too.
internal sealed record HailFirst(Guid MessageId, string Text, string Van) : ICommand, IIdentified;

internal sealed record HailSecond(Guid MessageId, string Text, string Van) : ICommand, IIdentified;

[ForwardToOwner<Van>(nameof(HailFirst.Van))]
[Background(Queue = Replica.Second, MaxAttempts = 100, FirstPauseSeconds = 1, LongestPauseSeconds = 1)]
internal sealed class HailFirstHandler(Journal journal) : IRequestHandler<HailFirst>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(HailFirst request, CancellationToken cancellationToken) =>
        new(journal.Add(request.Text));
}

[ForwardToOwner<Van>(nameof(HailSecond.Van))]
[Background(Queue = Replica.First, MaxAttempts = 100, FirstPauseSeconds = 1, LongestPauseSeconds = 1)]
internal sealed class HailSecondHandler(Journal journal) : IRequestHandler<HailSecond>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(HailSecond request, CancellationToken cancellationToken) =>
        new(journal.Add(request.Text));
}
