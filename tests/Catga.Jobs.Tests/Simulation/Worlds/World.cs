using System.Collections.Concurrent;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>The time, the chance and the history of one seed.</summary>
internal sealed class World
{
    private readonly Lock _lock = new();
    private readonly Random _random;
    private readonly ConcurrentQueue<(TimeSpan Time, string Text)> _history = new();
    private long _moment;
    private int _number = 1_000;

    internal World(int seed) => (Seed, _random, Clock) = (seed, new(seed), new(Time));

    internal int Seed { get; }

    internal Timeline Time { get; } = new();

    /// <summary>The clock of the callers and of the faults, which never freezes.</summary>
    internal VirtualClock Clock { get; }

    /// <summary>The share of the calls of the store that are slow.</summary>
    internal double Slowness { get; set; }

    /// <summary>The share of the calls of the store that fail before their effect. As many fail after it.</summary>
    internal double Failures { get; set; }

    internal ConcurrentDictionary<int, Assignment> Assignments { get; } = new();

    internal ConcurrentDictionary<int, Firing> Firings { get; } = new();

    internal ConcurrentDictionary<int, Payment> Payments { get; } = new();

    /// <summary>The numbers of the work that was done beside some trouble, in its order.</summary>
    internal ConcurrentQueue<int> Done { get; } = new();

    /// <summary>When the store in memory has accepted each claim in the queue that has limits.</summary>
    internal ConcurrentQueue<TimeSpan> LimitedClaims { get; } = new();

    internal string? Violation { get; private set; }

    internal string History => string.Join('\n', _history.Select(line => $"{line.Time.TotalSeconds,9:0.000}  {line.Text}"));

    /// <summary>Returns a growing number, which orders what happens at the same time.</summary>
    internal long Moment() => Interlocked.Increment(ref _moment);

    /// <summary>Returns a number for a firing or a payment. No assignment has it.</summary>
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
