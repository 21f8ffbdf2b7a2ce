using Catga.Background;

namespace Catga.Cluster.Leadership;

/// <summary>Hands leadership over because this node cannot do the leader's work.</summary>
/// <remarks>The other nodes may have the same problem, so this node does that less and less often.</remarks>
internal sealed class UnfitLeaderHandOver(IClusterCoordinator coordinator, TimeProvider clock, ILogger logger)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private long _begunAt;
    private int _count;

    public void Begin(string cause)
    {
        if (!coordinator.Members.Any(
            member => member is { Role: MemberRole.Voter, IsHealthy: true } && member.NodeId != coordinator.NodeId))
        {
            return;
        }

        lock (_lock)
        {
            TimeSpan since = clock.GetElapsedTime(_begunAt);
            if (_count > 0 && since < ExponentialBackoff.Delay(_count, FirstPause, MaxPause))
                return;
            (_begunAt, _count) = (clock.GetTimestamp(), since > MaxPause * 2 ? 1 : _count + 1);
        }

        // The hand-over waits for the work that has called this method.
        using (ExecutionContext.SuppressFlow())
            _ = Task.Run(() => HandOverAsync(cause), CancellationToken.None);
    }

    private async Task HandOverAsync(string cause)
    {
        LeadershipLog.CannotWork(logger, cause);
        if ((await coordinator.HandOverAsync().ConfigureAwait(false)).Error is { } refusal)
            LeadershipLog.StaysLeader(logger, refusal.Message);
    }
}
