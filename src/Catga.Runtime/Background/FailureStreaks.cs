using System.Collections.Concurrent;

namespace Catga.Background;

/// <summary>Counts the consecutive failures of each kind of work.</summary>
/// <param name="forgetAfter">A streak ends after this time, because another process may do the work by now.</param>
/// <param name="clock">Measures the times.</param>
internal sealed class FailureStreaks(TimeSpan forgetAfter, TimeProvider clock)
{
    private readonly ConcurrentDictionary<string, Streak> _streaks = new(StringComparer.Ordinal);

    internal void Extend(string name)
    {
        long now = clock.GetTimestamp();
        Streak first = new(Count: 1, now, now);
        _streaks.AddOrUpdate(
            name, first, (_, old) => IsOver(old) ? first : old with { Count = old.Count + 1, Last = now });
    }

    internal void End(string name)
    {
        if (_streaks.ContainsKey(name))
            _streaks.TryRemove(name, out _);
    }

    /// <summary>Finds the streaks that have reached a minimum failure count and a minimum duration.</summary>
    internal IEnumerable<(string Name, int Count)> Find(int failures, TimeSpan time) =>
        from each in _streaks
        let streak = each.Value
        where streak.Count >= failures && clock.GetElapsedTime(streak.First, streak.Last) >= time && !IsOver(streak)
        select (each.Key, streak.Count);

    private bool IsOver(Streak streak) => clock.GetElapsedTime(streak.Last) > forgetAfter;

    private sealed record Streak(int Count, long First, long Last);
}
