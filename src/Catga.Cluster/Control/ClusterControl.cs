using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;

namespace Catga.Cluster.Control;

/// <summary>Sends each change to the node that makes it, and waits until the leader's locks show it.</summary>
internal sealed class ClusterControl(
    IClusterMessenger messenger, IBatchedLockClient locks, IOptions<LockOptions> options, TimeProvider clock)
    : IClusterControl
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public ValueTask<CatgaResult<Unit>> DrainNodeAsync(string nodeId, CancellationToken cancellationToken = default) =>
        SendAsync(nodeId, new ChangeNode(IsDrained: true), cancellationToken);

    public ValueTask<CatgaResult<Unit>> ResumeNodeAsync(string nodeId, CancellationToken cancellationToken = default) =>
        SendAsync(nodeId, new ChangeNode(IsDrained: false), cancellationToken);

    public async ValueTask<CatgaResult<Unit>> MoveKeyAsync(
        string task, string key, string nodeId, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(task);
        ArgumentNullException.ThrowIfNull(key);
        ClaimKey claim = new(task, key, IsClaimed: true);
        if ((await SendAsync(nodeId, claim, cancellationToken).ConfigureAwait(false)).Error is { } refusal)
            return refusal;

        ClaimKey withdrawal = claim with { IsClaimed = false };
        CatgaResult<KeyHolders> moved = await WaitAsync(
            task,
            async holders =>
            {
                foreach (string other in holders.Nodes.Where(node => holders.HasHint(PlacementHint.Claimed, key, node)))
                {
                    if (other != nodeId)
                        _ = await SendAsync(other, withdrawal, cancellationToken).ConfigureAwait(false);
                }

                return holders.FindMoveTarget(key) == nodeId && holders.NodeOfKey.GetValueOrDefault(key) == nodeId;
            },
            "The key has not moved yet. Its task may ignore cancellation.",
            cancellationToken).ConfigureAwait(false);
        return moved.Error is { } error ? error : Unit.Value;
    }

    public ValueTask<CatgaResult<Unit>> PauseKeyAsync(
        string task, string key, CancellationToken cancellationToken = default) =>
        ChangeAsync(task, key, isPaused: true, cancellationToken);

    public ValueTask<CatgaResult<Unit>> ResumeKeyAsync(
        string task, string key, CancellationToken cancellationToken = default) =>
        ChangeAsync(task, key, isPaused: false, cancellationToken);

    private async ValueTask<CatgaResult<Unit>> ChangeAsync(
        string task, string key, bool isPaused, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(task);
        ArgumentNullException.ThrowIfNull(key);
        CatgaResult<KeyHolders> before = await WaitAsync(
            task, static _ => new(true), "No leader has responded.", cancellationToken).ConfigureAwait(false);
        if (!before.TryGetValue(out KeyHolders? holders, out CatgaError? error))
            return error;
        if (!holders.NodeOfKey.TryGetValue(key, out string? holder))
            return CatgaError.NotFound($"node that has the {KeyMoveAndPauseHandler.Describe(task, key)}");
        PauseKey change = new(task, key, isPaused);
        if ((await SendAsync(holder, change, cancellationToken).ConfigureAwait(false)).Error is { } refusal)
            return refusal;

        CatgaResult<KeyHolders> after = await WaitAsync(
            task, now => new(now.IsPaused(key) == isPaused), "The key's node has not confirmed the change.",
            cancellationToken).ConfigureAwait(false);
        if (after.Error is { } late)
            return late;

        // Without a store, the other nodes must learn of the change before the holder stops.
        await locks.NotifyAsync(cancellationToken).ConfigureAwait(false);
        return Unit.Value;
    }

    private async ValueTask<CatgaResult<Unit>> SendAsync(
        string nodeId, ICommand change, CancellationToken cancellationToken) =>
        (await messenger.SendToNodeAsync(nodeId, change, cancellationToken).ConfigureAwait(false)).Result;

    // A new leader needs one time to live before it knows all locks.
    private async Task<CatgaResult<KeyHolders>> WaitAsync(
        string task, Func<KeyHolders, ValueTask<bool>> isDone, string timedOut, CancellationToken cancellationToken)
    {
        for (long start = clock.GetTimestamp(); clock.GetElapsedTime(start) < options.Value.TimeToLive * 2;)
        {
            CatgaResult<KeyHoldersSnapshot> view = await locks.ReadAsync(cancellationToken).ConfigureAwait(false);
            if (view is { IsSuccess: true, Value: { IsInGracePeriod: false, Tasks: var tasks } }
                && (tasks.GetValueOrDefault(task) ?? new()) is var holders
                && await isDone(holders).ConfigureAwait(false))
            {
                return holders;
            }

            await Task.Delay(PollInterval, clock, cancellationToken).ConfigureAwait(false);
        }

        return CatgaError.Unavailable(timedOut);
    }
}
