using System.Collections.Concurrent;
using Catga.Cluster;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>A named timer whose handler sets it again, until the chain has <see cref="Length"/> firings.</summary>
internal sealed class ChainedTimer(string name, bool isTransactional)
{
    internal const int Length = 4;

    internal string Name => name;

    internal bool IsTransactional => isTransactional;

    internal required TimeSpan Period { get; init; }

    /// <summary>Whether the handler sets the timer before its work. Otherwise, it does that afterward.</summary>
    internal required bool SetsFirst { get; init; }

    internal ConcurrentQueue<TimerFiring> Firings { get; } = new();

    internal ConcurrentQueue<TimerChange> Cancellations { get; } = new();

    public override string ToString() => $"{(isTransactional ? "transactional" : "nontransactional")} timer {name}";
}

/// <summary>One call of <c>SetTimerAsync</c>, and the attempts of the command that it has set.</summary>
/// <param name="Number">The number in the command.</param>
/// <param name="Timer">The timer.</param>
/// <param name="Setter">The attempt that has set the timer; null if a caller has started or moved it.</param>
/// <param name="Due">The time for which the timer was set.</param>
/// <param name="Set">The call.</param>
internal sealed record TimerFiring(int Number, ChainedTimer Timer, FiringAttempt? Setter, DateTimeOffset Due, TimerChange Set)
{
    internal required TimeSpan Duration { get; init; }

    /// <summary>Whether the first attempt throws an exception after it has set the timer.</summary>
    internal required bool FailsOnce { get; init; }

    internal ConcurrentQueue<FiringAttempt> Attempts { get; } = new();

    /// <summary>This firing and its predecessors in the chain.</summary>
    internal IEnumerable<TimerFiring> Chain => Setter is null ? [this] : Setter.Firing.Chain.Append(this);

    internal bool IsLast => Chain.Count() == ChainedTimer.Length;

    public override string ToString() => $"Firing {Number} (step {Chain.Count()} of the {Timer})";
}

/// <summary>One start of a timer's handler.</summary>
/// <param name="firing">The firing.</param>
/// <param name="began">The logical time at which it started.</param>
/// <param name="runId">The value of <see cref="CurrentRun.Id"/>.</param>
/// <param name="number">The value of <see cref="CurrentRun.Attempt"/>.</param>
internal sealed class FiringAttempt(TimerFiring firing, long began, Guid runId, int number)
{
    internal TimerFiring Firing => firing;

    internal long Began => began;

    internal Guid RunId => runId;

    internal int Number => number;

    /// <summary>The logical time at which the handler returned a success; null if it has not.</summary>
    internal long? Finished { get; set; }

    internal bool IsCanceled { get; set; }

    /// <summary>Whether the handler has thrown an exception other than a cancellation.</summary>
    internal bool HasFailed { get; set; }
}

/// <summary>A call that sets or cancels a timer. Until it returns, it can take effect at any time.</summary>
internal sealed class TimerChange(long began)
{
    internal long Began => began;

    internal long Ended { get; private set; } = long.MaxValue;

    internal DateTimeOffset AnsweredAt { get; private set; } = DateTimeOffset.MaxValue;

    internal bool? IsAccepted { get; private set; }

    internal CatgaError? Answer(CatgaError? error, long moment, DateTimeOffset now)
    {
        if (error?.Code != ClusterErrorCodes.OutcomeUnknown)
            (IsAccepted, Ended, AnsweredAt) = (error is null, moment, now);
        return error;
    }
}
