using Catga.Cluster.Leases;

namespace Catga.Cluster.Database.Tests.Leases;

/// <summary>The connection of one node to a real store. A test can break it.</summary>
internal sealed class FaultInjectingLeaseStore(ILeaseStore store) : ILeaseStore, ISessionLocks
{
    private TaskCompletionSource? _delay;
    private bool _losesAnswer;

    /// <summary>Whether the store cannot be reached.</summary>
    public bool IsAway { get; set; }

    /// <summary>How many calls the node has made to the store.</summary>
    public int Questions { get; private set; }

    /// <summary>The last change that was delayed, after it has arrived.</summary>
    public Task<bool> Delayed { get; private set; } = Task.FromResult(false);

    public long? Own => Locks.Own;

    private ISessionLocks Locks => IsAway ? throw new IOException("The store is away.") : (ISessionLocks)store;

    public Task<bool> TryHoldAsync(CancellationToken cancellationToken) => Locks.TryHoldAsync(cancellationToken);

    public Task<bool> IsFreeAsync(long process, CancellationToken cancellationToken) =>
        Locks.IsFreeAsync(process, cancellationToken);

    public Task<bool> IsHeldHereAsync(long process, CancellationToken cancellationToken) =>
        Locks.IsHeldHereAsync(process, cancellationToken);

    public void RecordProcessExit(long process) => Locks.RecordProcessExit(process);

    /// <summary>Applies the next change, but loses its response.</summary>
    public void LoseNextAnswer() => _losesAnswer = true;

    /// <summary>Delays the next change until the returned source is completed.</summary>
    public TaskCompletionSource DelayNextChange() => _delay = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken)
    {
        Questions++;
        return IsAway ? throw new IOException("The store is away.") : store.ReadAsync(cancellationToken);
    }

    public async Task<bool> TryChangeAsync(LeaseRecord? seen, LeaseRecord? next, CancellationToken cancellationToken)
    {
        Questions++;
        if (IsAway)
            throw new IOException("The store is away.");
        if (_delay is { } delay)
        {
            _delay = null;
            Delayed = ArriveAsync();
            return await Delayed.WaitAsync(cancellationToken);

            async Task<bool> ArriveAsync()
            {
                await delay.Task;
                return await store.TryChangeAsync(seen, next, CancellationToken.None);
            }
        }

        bool isChanged = await store.TryChangeAsync(seen, next, cancellationToken);
        if (!_losesAnswer)
            return isChanged;
        _losesAnswer = false;
        throw new IOException("The answer was lost.");
    }
}
