namespace Catga.Outbox;

/// <summary>The keys and the lanes of which the relay has enough messages for now.</summary>
internal sealed record Crowd(IReadOnlySet<string> Keys, IReadOnlySet<Lane> Lanes)
{
    /// <summary>With this many messages of one key, the relay needs no more of them.</summary>
    private const int ManyOfKey = 8;

    /// <summary>Databases limit the number of values in a statement.</summary>
    private const int MostKeys = 250;

    /// <summary>Finds the crowd among the messages of a relay.</summary>
    /// <param name="all">All messages.</param>
    /// <param name="started">Those that wait for no other one with the same key.</param>
    /// <param name="manyOfLane">How many of them make their lane a part of the crowd.</param>
    internal static Crowd Among(IEnumerable<OutboxMessage> all, IEnumerable<OutboxMessage> started, int manyOfLane)
    {
        HashSet<string> keys = all.Select(message => message.Key).OfType<string>().CountBy(key => key)
            .Where(key => key.Value >= ManyOfKey).OrderByDescending(key => key.Value).Take(MostKeys)
            .Select(key => key.Key).ToHashSet(StringComparer.Ordinal);

        // A key that floods says nothing about the other keys of its lane. So it counts once.
        IEnumerable<Lane> lanes = started.DistinctBy(message => (Lane.Of(message), message.Key ?? (object)message.Id))
            .CountBy(Lane.Of).Where(lane => lane.Value >= manyOfLane).Select(lane => lane.Key);
        return new(keys, lanes.ToHashSet());
    }

    internal bool Contains(OutboxMessage message) =>
        (message.Key is { } key && Keys.Contains(key)) || Lanes.Contains(Lane.Of(message));

    /// <summary>Leaves out the messages of the crowd, and the later ones with the same keys.</summary>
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
