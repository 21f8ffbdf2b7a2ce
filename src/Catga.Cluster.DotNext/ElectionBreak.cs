using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Extensions;

namespace Catga.Cluster.DotNext;

/// <summary>Keeps a node that has resigned from running in the next election. It still votes.</summary>
/// <remarks>
/// DotNext draws a new election timeout only after a lost election, so the same node can win one term after another.
/// </remarks>
internal sealed class ElectionBreak(IDotNextTransport transport)
{
    // After this many election timeouts, the others probably cannot win, for example because their logs are behind.
    private const int MaxTimeouts = 5;

    private volatile bool _isActive;

    /// <summary>Whether this node is a standby only because of this class.</summary>
    public bool IsActive => _isActive;

    /// <summary>Completes when the last break is over.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>Makes this node a standby before it returns, until another node leads.</summary>
    public async Task BeginAsync()
    {
        if (transport.Cluster is not IStandbyModeSupport mode)
            return;

        _isActive = true;
        if (await mode.EnableStandbyModeAsync(CancellationToken.None).ConfigureAwait(false))
            Ended = EndAsync(transport.Cluster, mode);
        else
            _isActive = false;
    }

    private async Task EndAsync(IRaftCluster cluster, IStandbyModeSupport mode)
    {
        try
        {
            await WaitForLeaderAsync(cluster).ConfigureAwait(false);
            await mode.RevertToNormalModeAsync(CancellationToken.None).ConfigureAwait(false);
            _isActive = false;
        }
        catch (Exception failure) when (failure is OperationCanceledException or ObjectDisposedException)
        {
            // DotNext has stopped.
        }
    }

    private async Task WaitForLeaderAsync(IRaftCluster cluster)
    {
        try
        {
            await cluster.WaitForLeaderAsync(transport.ElectionTimeout * MaxTimeouts, CancellationToken.None)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // A cluster with its former leader is better than one without a leader.
        }
    }
}
