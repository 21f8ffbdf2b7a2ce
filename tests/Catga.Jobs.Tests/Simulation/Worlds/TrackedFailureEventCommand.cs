using System.Collections.Concurrent;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>A transactional command whose final failures the application handles.</summary>
internal sealed class TrackedFailureEventCommand(int number, PaymentKind kind)
{
    internal int Number => number;

    internal PaymentKind Kind => kind;

    internal Guid Id { get; } = new(number, 0, 0, new byte[8]);

    /// <summary>How many of the first attempts fail.</summary>
    internal required int Failures { get; init; }

    internal required Fault Fault { get; init; }

    internal ConcurrentQueue<Call> Calls { get; } = new();

    /// <summary>The process of each attempt.</summary>
    internal ConcurrentQueue<SimulatedProcess> Attempts { get; } = new();

    /// <summary>The failure event that each handler call received, even if its transaction did not commit.</summary>
    internal ConcurrentQueue<(Guid RunId, int Attempts, CatgaError Error)> Events { get; } = new();

    public override string ToString() => $"{kind} {number}";
}

internal enum PaymentKind
{
    /// <summary>It cannot be retried after its failure event.</summary>
    Charge,

    /// <summary>Its handler allows a manual retry after the failure event.</summary>
    Transfer,
}

internal enum Fault
{
    Exception,
    PermanentError,
    Crash,
}
