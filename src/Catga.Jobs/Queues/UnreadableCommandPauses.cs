using Catga.Background;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Queues;

/// <summary>Lists the commands that a queue's loop leaves to other replicas for a moment.</summary>
/// <remarks>
/// Returning a run is much faster than executing it, and this replica knows first when the run is due again. Without a
/// pause at both times, an old replica would keep claiming the runs that only a new one can read.
/// </remarks>
internal sealed class UnreadableCommandPauses
{
    private static readonly TimeSpan AfterReturn = TimeSpan.FromMilliseconds(250);

    // Other replicas poll once a second.
    private static readonly TimeSpan WhenDue = TimeSpan.FromSeconds(2);

    // After this time, no replica is likely to read a run, and it must not slow down the readable ones.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, DateTimeOffset> _returned = new(StringComparer.Ordinal);

    // One time for each command, so that its readable runs have their turn between the pauses.
    private readonly Dictionary<string, DateTimeOffset> _due = new(StringComparer.Ordinal);

    /// <summary>Begins the pauses that outcomes ask for, and ends those that have passed.</summary>
    internal void Record(IReadOnlyList<AttemptOutcome> ended, DateTimeOffset now)
    {
        foreach ((string command, DateTimeOffset due) in _due)
        {
            if (now >= due + WhenDue)
                _due.Remove(command);
        }

        foreach (AttemptOutcome outcome in ended)
        {
            if (outcome is not { End: AttemptOutcomeKind.Postponed, IsUnreadable: true, Delay: { } delay })
                continue;
            _due.TryAdd(outcome.Run.Message, now + delay);
            if (now - outcome.Run.DueAt < MaxAge)
                _returned[outcome.Run.Message] = now;
        }
    }

    internal IEnumerable<string> FindPaused(DateTimeOffset now) => _due.Count == 0
        ? []
        : _returned.Where(each => (now - each.Value).Duration() < AfterReturn)
            .Concat(_due.Where(each => now > each.Value - AfterReturn))
            .Select(each => each.Key);
}
