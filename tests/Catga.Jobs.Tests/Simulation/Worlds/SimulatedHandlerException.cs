using System.Diagnostics.CodeAnalysis;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>The planned failure of a handler. It has no stack trace, because formatting one is slow.</summary>
[SuppressMessage("Design", "CA1032", Justification = "Only the simulation throws it.")]
[SuppressMessage("Design", "CA1064", Justification = "Only the simulation throws it.")]
internal sealed class SimulatedHandlerException(string message = "The handler fails.") : Exception(message)
{
    public override string StackTrace => "";

    public override string ToString() => Message;
}
