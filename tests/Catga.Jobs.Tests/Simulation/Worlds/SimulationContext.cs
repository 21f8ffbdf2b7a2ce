using System.Collections.Concurrent;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>The virtual time, the random number generator and the history of one seed.</summary>
internal sealed class SimulationContext
{
    private readonly Lock _lock = new();
    private readonly Random _random;
    private readonly ConcurrentQueue<(TimeSpan Time, string Text)> _history = new();
    private long _moment;
    private int _number = 1_000;

    internal SimulationContext(int seed) => (Seed, _random, Clock) = (seed, new(seed), new(Time));

    internal int Seed { get; }

    internal Timeline Time { get; } = new();

    /// <summary>The clock of the callers and of the faults, which never freezes.</summary>
    internal VirtualClock Clock { get; }

    /// <summary>The fraction of store calls that are slow.</summary>
    internal double Slowness { get; set; }

    /// <summary>The fraction of store calls that fail before they take effect. The same fraction fails afterward.</summary>
    internal double Failures { get; set; }

    internal ConcurrentDictionary<int, TrackedWorkItem> Assignments { get; } = new();

    internal ConcurrentDictionary<int, TimerFiring> Firings { get; } = new();

    internal ConcurrentDictionary<int, TrackedFailureEventCommand> Payments { get; } = new();

    internal ConcurrentDictionary<int, TrackedBatch> Batches { get; } = new();

    /// <summary>The numbers of the work that completed during a persistent problem, in order of completion.</summary>
    internal ConcurrentQueue<int> Done { get; } = new();

    /// <summary>The times at which the in-memory store accepted each claim in the rate-limited queue.</summary>
    internal ConcurrentQueue<TimeSpan> LimitedClaims { get; } = new();

    internal string? Violation { get; private set; }

    internal string History => string.Join('\n', _history.Select(line => $"{line.Time.TotalSeconds,9:0.000}  {line.Text}"));

    /// <summary>Returns the next logical time, which orders events that happen at the same clock time.</summary>
    internal long Moment() => Interlocked.Increment(ref _moment);

    /// <summary>Returns a number for a firing, a payment or a batch that differs from all assignment numbers.</summary>
    internal int NextNumber() => Interlocked.Increment(ref _number);

    internal int Next(int count)
    {
        lock (_lock)
            return _random.Next(count);
    }

    internal bool Chance(double share) => share > 0 && Next(1_000_000) < share * 1_000_000;

    internal T Choose<T>(params T[] choices) => choices[Next(choices.Length)];

    internal TimeSpan UpTo(double seconds) => TimeSpan.FromMilliseconds(1 + Next((int)(seconds * 1_000)));

    internal Guid NewId() => new(Next(int.MaxValue), 1, 1, BitConverter.GetBytes(Moment()));

    internal Task PassAsync(TimeSpan time) => Clock.PassAsync(time, CancellationToken.None);

    internal void Note(string text) => _history.Enqueue((Time.Now, text));

    internal void Require(bool rule, string violation)
    {
        if (rule || Violation is not null)
            return;

        Violation = violation;
        Note($"VIOLATION: {violation}");
    }
}
