using System.Collections.Concurrent;

namespace Catga.Cluster.Locks;

/// <summary>The locks that callers on this node hold.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class NodeLocks(TimeProvider clock) : IRequestHandler<CollectRenewals, RenewLocks>
{
    // A request with more locks could exceed the size limit of the leader, so split it.
    private const int MaxPerRequest = 1000;

    private readonly ConcurrentDictionary<Guid, (LockLease Lock, LockRequest Renewal)> _heldLocks = new();
    private readonly Lock _lock = new();
    private readonly Queue<(LockLease Lock, LockRequest Renewal)> _overdue = [];

    public bool HasOverdue => _heldLocks.Any(static each => each.Value.Lock.IsOverdue);

    public bool IsEmpty => _heldLocks.IsEmpty;

    // The holders are random, so only a sorted list lets a simulation repeat its history.
    public IEnumerable<LockLease> ValidLocks => _heldLocks.Values.Select(static each => each.Lock)
        .Where(static held => held.IsValid).OrderBy(static held => held.Resource, StringComparer.Ordinal);

    public bool Contains(Guid holder) => _heldLocks.ContainsKey(holder);

    public void Add(LockLease held, LockRequest renewal) => _heldLocks[renewal.Holder] = (held, renewal);

    public void Remove(Guid holder) => _heldLocks.TryRemove(holder, out _);

    /// <summary>Whether another request should follow, because this one was full and had an effect.</summary>
    public static bool MayHaveMore(RenewLocks request, Renewals answer) =>
        request.Locks.Length == MaxPerRequest && answer.Holders.Length > 0;

    /// <summary>Creates the request for the locks whose usual renewal got no response in time.</summary>
    /// <remarks>If there are too many, the next call continues with the rest, and does not search them again.</remarks>
    public RenewLocks FindOverdue()
    {
        Dictionary<Guid, LockRequest> found = [];
        lock (_lock)
        {
            TakeOverdue(found);
            if (found.Count < MaxPerRequest)
            {
                foreach ((_, (LockLease Lock, LockRequest Renewal) held) in _heldLocks)
                {
                    if (held.Lock.IsOverdue && !found.ContainsKey(held.Renewal.Holder))
                        _overdue.Enqueue(held);
                }

                TakeOverdue(found);
            }
        }

        return new([.. found.Values], clock.GetTimestamp());
    }

    /// <summary>Renews all overdue locks, with as many requests as they need.</summary>
    /// <param name="renew">Returns the leader's response; null if there is none.</param>
    public void RenewOverdue(Func<RenewLocks, Renewals?> renew)
    {
        // On a slow node, the first locks can be overdue again, which must not keep the calling thread forever.
        for (int left = _heldLocks.Count; left > 0; left -= MaxPerRequest)
        {
            if (FindOverdue() is not { Locks.Length: > 0 } overdue || renew(overdue) is not { } answer)
                return;
            Extend(answer);
            if (!MayHaveMore(overdue, answer))
                return;
        }
    }

    /// <summary>Extends the locks that the leader has renewed.</summary>
    public void Extend(Renewals answer)
    {
        foreach (Guid holder in answer.Holders)
        {
            if (_heldLocks.TryGetValue(holder, out (LockLease Lock, LockRequest Renewal) held))
                held.Lock.Extend(answer.AskedAt);
        }
    }

    /// <summary>Counts the silence of the leader as a renewal of the locks that it has renewed recently.</summary>
    public void ExtendDuringSilence(long askedAt, TimeSpan renewedWithin)
    {
        foreach ((LockLease held, _) in _heldLocks.Values)
            held.ExtendDuringSilence(askedAt, renewedWithin);
    }

    public ValueTask<CatgaResult<RenewLocks>> HandleAsync(CollectRenewals request, CancellationToken cancellationToken)
    {
        if (request.Answer is { } answer)
            Extend(answer);
        return new(FindOverdue());
    }

    private void TakeOverdue(Dictionary<Guid, LockRequest> found)
    {
        while (found.Count < MaxPerRequest && _overdue.TryDequeue(out (LockLease Lock, LockRequest Renewal) held))
        {
            if (held.Lock.IsOverdue)
                found[held.Renewal.Holder] = held.Renewal;
        }
    }
}
