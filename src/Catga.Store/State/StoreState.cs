using System.Runtime.InteropServices;

namespace Catga.Store.State;

/// <summary>The complete state after an entry of the log. It never changes, so any thread can read it.</summary>
internal sealed record StoreState(StoreCounters Counters, IReadOnlyList<OrderedMap> Tables)
{
    internal static StoreState Empty { get; } = new(default,
    [
        .. Enum.GetValues<StoreTable>().Select(table =>
            table is StoreTable.ReplyOrder or StoreTable.CommandOrder or StoreTable.ConsumerOrder
                ? OrderedMap.EmptyIndex
                : OrderedMap.Empty),
    ]);

    /// <summary>How much memory all records use, in bytes.</summary>
    internal long Cost => Tables.Sum(table => table.Cost);

    internal OrderedMap this[StoreTable table] => Tables[(int)table];
}

/// <summary>The part of the state that is not in a table.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct StoreCounters
{
    /// <summary>The log index of the last entry that was applied.</summary>
    internal long Index { get; init; }

    /// <summary>
    /// The time of the leader when it wrote the last entry, in ticks. It never goes back. All expiry times and delays
    /// are compared with this time, so that every node gets the same result.
    /// </summary>
    internal long Time { get; init; }

    /// <summary>The highest term of an entry.</summary>
    internal long Term { get; init; }

    /// <summary>The newest fencing token of a relay.</summary>
    internal long RelayToken { get; init; }

    /// <summary>The last position that was used in the outbox.</summary>
    internal long Position { get; init; }

    /// <summary>How many messages of the outbox were published.</summary>
    internal long Published { get; init; }

    /// <summary>The value of <see cref="Time"/> as a date.</summary>
    internal DateTimeOffset Now => new(Time, TimeSpan.Zero);

    /// <summary>The date after a delay, or the last possible date if the delay is very long.</summary>
    internal DateTimeOffset After(TimeSpan delay) =>
        delay < DateTimeOffset.MaxValue - Now ? Now + delay : DateTimeOffset.MaxValue;
}
