using Catga.Raft.Roles;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>
/// Performs the effects of a node in their order. Consecutive writes are combined into one flush, and effects after
/// them wait until that is durable.
/// </summary>
/// <remarks>
/// The driver owns no thread, clock, disk or network. The host runs it with real ones and the simulator with
/// simulated ones, so the simulator tests the code that is used in production. This class is not thread-safe.
/// </remarks>
internal sealed class RaftDriver(RaftNode node, IDriverEnvironment environment)
{
    private readonly Queue<RaftEffect> _waitingEffects = new();
    private List<RaftEffect> _effectsToStore = [];
    private bool _isPerforming;

    public RaftNode Node => node;

    /// <summary>True while effects wait for the disk.</summary>
    public bool IsStoring => _effectsToStore.Count > 0;

    private bool IsVoteWaiting =>
        _effectsToStore.Concat(_waitingEffects).Any(static effect => effect is RaftEffect.PersistVote);

    /// <summary>Passes an input to the node, and performs the effects that do not have to wait.</summary>
    public void Take(RaftInput input)
    {
        IReadOnlyList<RaftEffect> effects = node.Step(input);
        environment.Stepped(input, effects);
        foreach (RaftEffect effect in effects)
        {
            // The timer does not wait for the disk, because it also detects an unresponsive disk. A ping shows that a
            // node is alive while its disk is slow.
            if (effect is RaftEffect.ArmTimer timer)
                environment.ArmTimer(timer.At);
            else if (effect is RaftEffect.Send { Message: Ping or PingReply } send && !IsVoteWaiting)
                environment.Send(send.To, send.Message);
            else
                _waitingEffects.Enqueue(effect);
        }

        Perform();
    }

    /// <summary>Continues after the effects passed to <see cref="IDriverEnvironment.Store"/> are durable.</summary>
    public void OnStored()
    {
        List<RaftEffect> stored = _effectsToStore;
        _effectsToStore = [];
        foreach (RaftEffect effect in stored)
        {
            if (InputAfter(effect) is { } input)
                Take(input);
        }

        Perform();
    }

    private void Perform()
    {
        if (_isPerforming)
            return; // The environment completed synchronously. The loop below handles the new effects.

        _isPerforming = true;
        while (!IsStoring && _waitingEffects.TryPeek(out RaftEffect? effect))
        {
            if (IsStored(effect))
                Store();
            else
                Execute(_waitingEffects.Dequeue());
        }

        _isPerforming = false;
    }

    private void Store()
    {
        while (_waitingEffects.TryPeek(out RaftEffect? effect) && IsStored(effect))
            _effectsToStore.Add(_waitingEffects.Dequeue());
        environment.Store(_effectsToStore);
    }

    private void Execute(RaftEffect effect)
    {
        switch (effect)
        {
            case RaftEffect.Send send:
                environment.Send(send.To, send.Message);
                break;
            case RaftEffect.ReadEntries read:
                environment.ReadEntries(read);
                break;
            case RaftEffect.ReadSnapshot read:
                environment.ReadSnapshot(read);
                break;
            default:
                environment.Handle(effect);
                break;
        }
    }

    private RaftInput? InputAfter(RaftEffect stored) => stored switch
    {
        RaftEffect.PersistVote vote => new RaftInput.VotePersisted(environment.Now, vote.Term),
        RaftEffect.PersistEntries write =>
            new RaftInput.EntriesPersisted(environment.Now, write.Entries[^1].Index, write.Entries[^1].Term),
        _ => null,
    };

    private static bool IsStored(RaftEffect effect) => effect
        is RaftEffect.PersistVote or RaftEffect.PersistEntries or RaftEffect.TruncateSuffix or RaftEffect.DropPrefix
        or RaftEffect.WriteSnapshot or RaftEffect.InstallSnapshot;
}

/// <summary>The environment of a driver. Calls are made in the order of the effects, one at a time.</summary>
internal interface IDriverEnvironment
{
    /// <summary>The time of a monotonic clock that also counts while the machine sleeps.</summary>
    TimeSpan Now { get; }

    /// <summary>Called after the node has handled an input, and before the effects are performed.</summary>
    void Stepped(RaftInput input, IReadOnlyList<RaftEffect> effects)
    {
    }

    /// <summary>Starts the timer, and replaces the previous one.</summary>
    void ArmTimer(TimeSpan at);

    /// <summary>
    /// Writes effects and makes them durable with one flush. After that, it must call <see cref="RaftDriver.OnStored"/>
    /// on the driver's thread, immediately or later. If a snapshot is installed, the state must be restored before that
    /// call.
    /// </summary>
    void Store(IReadOnlyList<RaftEffect> batch);

    /// <summary>Sends a message to a member. It can be late or get lost.</summary>
    void Send(MemberId to, RaftMessage message);

    /// <summary>Reads old entries. The result is <see cref="RaftInput.EntriesRead"/>, immediately or later.</summary>
    void ReadEntries(RaftEffect.ReadEntries read);

    /// <summary>Reads a part of a snapshot. The result is <see cref="RaftInput.SnapshotRead"/>.</summary>
    void ReadSnapshot(RaftEffect.ReadSnapshot read);

    /// <summary>Handles all other effects: committed entries, request results, and changes of the leadership.</summary>
    void Handle(RaftEffect effect);
}
