using System.Collections.Concurrent;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>The work for one ID or event: what its handler must do, and the results that its callers received.</summary>
internal sealed class TrackedWorkItem(int number, Kind kind)
{
    internal int Number => number;

    internal Kind Kind => kind;

    internal Guid Id { get; } = new(number, 0, 0, new byte[8]);

    internal required string Key { get; init; }

    internal required TimeSpan Duration { get; init; }

    /// <summary>How many of the first attempts throw an exception.</summary>
    internal int Failures { get; init; }

    /// <summary>Whether the first attempt holds its queue.</summary>
    internal bool HoldsQueue { get; init; }

    /// <summary>What the callers that waited for the result have received.</summary>
    internal ConcurrentQueue<long> AwaitedResults { get; } = new();

    internal bool KillsProcess { get; init; }

    /// <summary>The event handlers that some process had at startup before the event was published.</summary>
    internal string[] DueHandlers { get; init; } = [];

    internal ConcurrentQueue<Call> Calls { get; } = new();

    /// <summary>The process of each attempt.</summary>
    internal ConcurrentQueue<SimulatedProcess> Attempts { get; } = new();

    /// <summary>Whether a handler without a transaction has done all of its work.</summary>
    internal bool IsFinished { get; set; }

    public override string ToString() => $"{kind} {number}";

    internal IEnumerable<Call> CallsOf(Verb verb) => Calls.Where(call => call.Verb == verb);
}

internal enum Kind
{
    Plain,
    Keyed,
    Limited,
    Pages,
    Mail,
    Event,
    Export,
    Timer,
}

internal enum Verb
{
    Add,
    AddAndRollBack,
    AddOtherCommand,
    Stop,
    Retry,
    Discard,
    CancelTimer,
}

/// <summary>One operation that a caller requested.</summary>
internal sealed record Call(Verb Verb, TimeSpan Began)
{
    /// <summary>Null until the call has returned a result. Until then, it can take effect at any time.</summary>
    internal bool? IsAccepted { get; set; }

    internal TimeSpan Ended { get; set; } = TimeSpan.MaxValue;

    /// <summary>The logical time at which the call returned, comparable with the times of effects.</summary>
    internal long EndedMoment { get; set; } = long.MaxValue;
}

/// <summary>What a transaction committed, with the logical times at which its handler started and ended.</summary>
internal sealed record Effect(string Handler, int Number, long Began, long Ended);

internal interface IEffects
{
    void Add(Effect effect);
}
