namespace Catga.Raft.Tests.Simulation;

/// <summary>The simulation found a violation of an invariant.</summary>
public sealed class InvariantViolationException(string message) : Exception(message);
