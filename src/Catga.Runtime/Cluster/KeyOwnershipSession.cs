namespace Catga.Cluster;

/// <summary>A period during which a keyed task or a claim on this node accepts the commands for a key.</summary>
/// <param name="held">The lock of the key. Its holder releases it after <see cref="EndAsync"/>.</param>
/// <param name="fence">The key and its token.</param>
/// <param name="state">The owner's in-memory state, which handlers use.</param>
/// <param name="clock">The clock of this node.</param>
/// <param name="watchCallbacks">Logs the failures of the application's cancellation callbacks.</param>
#pragma warning disable CA1001 // A token source without a timer holds nothing that has to be released.
internal sealed class KeyOwnershipSession(
    LockLease held, KeyFence fence, object state, TimeProvider clock, Action<Task> watchCallbacks)
#pragma warning restore CA1001
{
    // A handler that ignores its token must not block the next owner. The store rejects its late commit.
    private static readonly TimeSpan TimeToCancel = TimeSpan.FromMilliseconds(500);

    private readonly InFlightWorkTracker _work = new(CancellationToken.None);
    private readonly CancellationTokenSource _lostSource = new();

    /// <summary>The name of the key's lock, which identifies the key across nodes.</summary>
    public string Resource => held.Resource;

    public KeyFence Fence => fence;

    public object State => state;

    /// <summary>Whether a store has the token, so that it checks the commits of the handlers.</summary>
    public required bool IsFenced { get; init; }

    /// <summary>Canceled when the ownership ends.</summary>
    public CancellationToken Lost => _lostSource.Token;

    /// <summary>Whether the ownership has ended. After a process pause, this is known before any timer fires.</summary>
    public bool IsOver => _lostSource.IsCancellationRequested || !held.IsValid;

    /// <summary>Whether new commands are accepted.</summary>
    public bool IsOpen => !_work.Ending.IsCancellationRequested && held.IsValid;

    /// <summary>Admits a command.</summary>
    /// <returns>An object to dispose when the command has ended; null if the command is rejected.</returns>
    public IDisposable? TryEnter() => held.IsValid ? _work.TryEnter() : null;

    /// <summary>Rejects new commands, lets running ones finish, and then cancels <see cref="Lost"/>.</summary>
    /// <param name="timeToFinish">How long running commands can continue while the lock is held.</param>
    public async Task EndAsync(TimeSpan timeToFinish)
    {
        _ = _work.EndAsync();
        await _work.WhenIdleAsync().WaitAsync(held.IsValid ? timeToFinish : TimeSpan.Zero, clock, held.Lost)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        watchCallbacks(_lostSource.CancelAsync());
        await _work.WhenIdleAsync().WaitAsync(TimeToCancel, clock, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
