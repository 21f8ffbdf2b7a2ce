namespace Catga.Raft.Tests.Simulation.Disks;

/// <summary>The process crashed during a disk operation. The simulated node always catches this exception.</summary>
internal sealed class SimulatedCrashException() : Exception("The node is dead.");
