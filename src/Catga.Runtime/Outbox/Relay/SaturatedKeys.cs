namespace Catga.Outbox;

/// <summary>The keys and lanes for which the relay has enough messages, so that the next claim skips them.</summary>
internal sealed record SaturatedKeys(IReadOnlySet<string> Keys, IReadOnlySet<Lane> Lanes)
{
    /// <summary>A key is saturated once the relay has this many of its messages.</summary>
    private const int KeyThreshold = 8;

    /// <summary>A key or a lane is also saturated if it has a reader's budget divided by this number.</summary>
    private const int BudgetDivisor = 8;

    /// <summary>Databases limit the number of values in a statement.</summary>
    private const int MaxKeys = 250;

    /// <summary>Finds the saturated keys and lanes among the messages of a relay.</summary>
    /// <param name="all">All messages.</param>
    /// <param name="started">The messages that do not wait for another one with the same key.</param>
    /// <param name="laneThreshold">How many of those messages saturate their lane.</param>
    internal static SaturatedKeys FindIn(
        IEnumerable<OutboxMessage> all, IEnumerable<OutboxMessage> started, int laneThreshold)
    {
        HashSet<string> keys = all.Where(message => message.Key is not null).GroupBy(message => message.Key!)
            .Where(key => key.Count() >= KeyThreshold || AreLarge(key)).OrderByDescending(key => key.Count())
            .Take(MaxKeys).Select(key => key.Key).ToHashSet(StringComparer.Ordinal);

        // A busy key counts once, because its backlog says nothing about the other keys in its lane.
        IEnumerable<Lane> lanes = started.DistinctBy(message => (Lane.Of(message), message.Key ?? (object)message.Id))
            .CountBy(Lane.Of).Where(lane => lane.Value >= laneThreshold).Select(lane => lane.Key);
        IEnumerable<Lane> large = all.Where(message => message.Key is null || !keys.Contains(message.Key))
            .GroupBy(Lane.Of).Where(AreLarge).Select(lane => lane.Key);
        return new(keys, lanes.Concat(large).ToHashSet());

        static bool AreLarge(IEnumerable<OutboxMessage> messages) =>
            messages.Sum(message => (long)message.Payload.Length) >= MemoryBudget.OfReader / BudgetDivisor;
    }

    internal bool Contains(OutboxMessage message) =>
        (message.Key is { } key && Keys.Contains(key)) || Lanes.Contains(Lane.Of(message));

    /// <summary>Skips the messages of saturated keys and lanes, and later messages with the same keys.</summary>
    /// <param name="due">The messages that can be published, in their order.</param>
    internal IEnumerable<OutboxMessage> LeaveOut(IEnumerable<OutboxMessage> due)
    {
        HashSet<string> passed = new(StringComparer.Ordinal);
        foreach (OutboxMessage message in due)
        {
            if (!Contains(message) && (message.Key is null || !passed.Contains(message.Key)))
                yield return message;
            else if (message.Key is not null)
                passed.Add(message.Key);
        }
    }
}

/// <summary>The first attempts, or the retries, of the messages with one name.</summary>
internal readonly record struct Lane(string Name, bool IsRetry)
{
    internal static Lane Of(OutboxMessage message) => new(message.Name, message.Attempts > 0);
}
