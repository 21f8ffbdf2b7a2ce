namespace Catga.Dashboard.Requests;

/// <summary>
/// Counts durations in buckets with fixed limits, so that the counts of several nodes can be added up. Each bucket is
/// about a fifth wider than the one before. The memory does not depend on the number of requests.
/// </summary>
internal sealed class Durations
{
    private const int PerDoubling = 4;
    private const int Classes = 32 * PerDoubling;
    private const double Microseconds = 1_000_000;

    private readonly long[] _counts = new long[Classes];

    public long Count => _counts.Sum();

    public void Add(double seconds)
    {
        double place = double.Log2(double.Max(1, seconds * Microseconds)) * PerDoubling;
        Interlocked.Increment(ref _counts[int.Min((int)place, Classes - 1)]);
    }

    /// <summary>Adds the counts that <see cref="Read"/> has returned, possibly on another node.</summary>
    public void Add(IReadOnlyDictionary<int, long> counts)
    {
        foreach ((int place, long count) in counts)
            _counts[int.Clamp(place, 0, Classes - 1)] += count;
    }

    /// <summary>Adds what a node has counted since the last time, which is everything if it has restarted.</summary>
    public void AddNew(IReadOnlyDictionary<int, long> now, IReadOnlyDictionary<int, long> before)
    {
        Add(now);
        if (before.All(count => now.GetValueOrDefault(count.Key) >= count.Value))
            Add(before.ToDictionary(count => count.Key, count => -count.Value));
    }

    /// <summary>Returns the counts of the buckets that are not empty.</summary>
    public Dictionary<int, long> Read() => _counts.Index()
        .Where(each => each.Item > 0)
        .ToDictionary(each => each.Index, each => each.Item);

    /// <summary>Returns a quantile of the durations, such as 0.5 for the median; null without requests.</summary>
    public double? FindMilliseconds(double part)
    {
        long total = Count;
        if (total == 0)
            return null;

        long rank = (long)(total * part);
        int place = 0;
        for (long passed = _counts[0]; passed <= rank && place < Classes - 1; passed += _counts[place])
            place++;
        return double.Exp2((place + 0.5) / PerDoubling) / Microseconds * 1_000;
    }
}
