namespace Catga.Outbox;

/// <summary>Shares the parallelism of the relay among the lanes. It is not thread-safe.</summary>
/// <remarks>
/// The next message comes from the lane with the fewest running ones. Lanes whose last attempt has failed leave a
/// quarter of the parallelism free, because each of their attempts can last until its timeout.
/// </remarks>
/// <param name="parallelism">How many messages can run at once. With 1, all of them keep their order.</param>
internal sealed class RelayLaneScheduler(int parallelism)
{
    private readonly Dictionary<Lane, Line> _lines = [];
    private long _takenCount;

    /// <summary>How many messages were taken, and have not ended.</summary>
    internal int RunningCount { get; private set; }

    internal void Add(OutboxMessage message)
    {
        Lane lane = LaneOf(message);
        if (!_lines.TryGetValue(lane, out Line? line))
            _lines.Add(lane, line = new() { HasFailed = lane.IsRetry });
        line.Waiting.Enqueue(message);
    }

    /// <summary>Takes the next message to publish; null if none may start.</summary>
    internal OutboxMessage? Take()
    {
        if (RunningCount == parallelism || FindNext() is not { } line)
            return null;

        (line.RunningCount, line.LastTaken) = (line.RunningCount + 1, ++_takenCount);
        RunningCount++;
        return line.Waiting.Dequeue();
    }

    internal void End(OutboxMessage message, bool hasFailed)
    {
        Line line = _lines[LaneOf(message)];
        line.RunningCount = line.RunningCount - 1;
        line.HasFailed = hasFailed;
        RunningCount--;
        if (line is { RunningCount: 0, Waiting.Count: 0, HasFailed: false })
            _lines.Remove(LaneOf(message));
    }

    private Lane LaneOf(OutboxMessage message) => parallelism == 1 ? default : Lane.Of(message);

    private Line? FindNext()
    {
        int failing = 0;
        foreach (Line line in _lines.Values)
            failing += line.HasFailed ? line.RunningCount : 0;

        Line? next = null;
        foreach (Line line in _lines.Values)
        {
            if (line.Waiting.Count > 0 && (!line.HasFailed || failing < parallelism - (parallelism / 4))
                && (next is null
                    || (line.RunningCount, line.LastTaken).CompareTo((next.RunningCount, next.LastTaken)) < 0))
            {
                next = line;
            }
        }

        return next;
    }

    private sealed class Line
    {
        internal Queue<OutboxMessage> Waiting { get; } = [];

        internal int RunningCount { get; set; }

        internal long LastTaken { get; set; }

        internal bool HasFailed { get; set; }
    }
}
