namespace Catga.Raft.State;

/// <summary>A random number generator (SplitMix64). The same seed always gives the same numbers.</summary>
internal sealed class SeededRandom(ulong seed)
{
    private ulong _state = seed;

    /// <summary>Returns one to two times a duration, at random. This makes split votes rare (Raft §5.2).</summary>
    public TimeSpan Stretch(TimeSpan duration)
    {
        double fraction = (Next() >> 11) * (1.0 / (1UL << 53));
        return duration + (duration * fraction);
    }

    /// <summary>Returns a random number from one to the given maximum.</summary>
    public long Step(int highest) => 1 + (long)(Next() % (ulong)highest);

    private ulong Next()
    {
        _state += 0x9E3779B97F4A7C15;
        ulong mixed = _state;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }
}
