using Catga.Cluster.Engines;

namespace Catga.Cluster.Locks;

/// <summary>The holder of one lock, and behind it the callers that wait, in the order in which they asked.</summary>
/// <remarks>
/// An entry expires unless it is renewed within the time to live. The lock service synchronizes the calls.
/// </remarks>
internal sealed class LockQueue(TimeSpan timeToLive, TimeProvider clock, IExtendsLocksDuringElection? engine)
{
    private readonly List<Entry> _entries = [];

    /// <summary>Signals that a caller is no longer in the queue.</summary>
    public ChangeSignal Changed { get; } = new();

    /// <summary>Whether the holder got the lock from an earlier leader.</summary>
    public bool IsReclaimed => !IsEmpty() && _entries[0].Token != 0;

    /// <summary>Renews a caller's entry, or adds the caller to the end of the queue.</summary>
    public void Enter(LockRequest request)
    {
        Entry entry = new(request.Holder, request.Node, request.Behind, clock.GetTimestamp());
        int index = Find(request.Holder);
        if (index < 0)
            _entries.Add(entry);
        else
            _entries[index] = entry with { Token = _entries[index].Token };
    }

    /// <summary>Renews the lock of its holder.</summary>
    /// <returns>False when the caller does not hold the lock any more.</returns>
    public bool TryRenew(Guid holder)
    {
        if (Find(holder) != 0)
            return false;
        _entries[0] = _entries[0] with { RenewedAt = clock.GetTimestamp() };
        return true;
    }

    /// <summary>Puts the holder of an earlier leader's lock ahead of all callers that wait.</summary>
    /// <returns>False if another holder has a greater token, which means that this caller's lock had ended.</returns>
    public bool TryReclaim(LockRequest request)
    {
        if (IsReclaimed && _entries[0].Token > request.Token)
            return false;

        _entries.RemoveAll(entry => entry.Token != 0 || entry.Holder == request.Holder);
        _entries.Insert(0, new Entry(request.Holder, request.Node, Behind: 0, clock.GetTimestamp(), request.Token));
        return true;
    }

    public void Leave(Guid holder)
    {
        if (_entries.RemoveAll(entry => entry.Holder == holder) > 0)
            Changed.Fire();
    }

    /// <summary>How long the lock stays taken if its holder does nothing; zero for the holder itself.</summary>
    /// <returns>Null if the caller is no longer in the queue.</returns>
    public TimeSpan? TimeUntilFree(Guid holder) => Find(holder) switch
    {
        < 0 => null,
        0 => TimeSpan.Zero,
        _ => timeToLive - AgeOf(_entries[0]),
    };

    public bool IsEmpty()
    {
        _entries.RemoveAll(entry => AgeOf(entry) >= timeToLive);
        return _entries.Count == 0;
    }

    /// <summary>Describes the lock; null if nobody holds it.</summary>
    public HeldLock? Describe(string resource) =>
        IsEmpty() ? null : new HeldLock(resource, _entries[0].Node, _entries.Skip(1).Sum(entry => 1 + entry.Behind));

    private TimeSpan AgeOf(Entry entry)
    {
        TimeSpan age = clock.GetElapsedTime(entry.RenewedAt);
        return age < timeToLive || engine is null ? age : engine.CountAgainstLock(age);
    }

    private int Find(Guid holder) => IsEmpty() ? -1 : _entries.FindIndex(entry => entry.Holder == holder);

    private readonly record struct Entry(Guid Holder, string? Node, int Behind, long RenewedAt, long Token = 0);
}
