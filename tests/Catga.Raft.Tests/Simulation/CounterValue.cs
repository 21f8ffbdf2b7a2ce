using System.Runtime.InteropServices;

namespace Catga.Raft.Tests.Simulation;

/// <summary>A counter's value, and the operation that last changed it.</summary>
[StructLayout(LayoutKind.Auto)]
public readonly record struct CounterValue(long Value, long LastOperation);
