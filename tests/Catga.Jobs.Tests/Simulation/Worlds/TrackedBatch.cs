using System.Collections.Concurrent;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>A batch that a caller wants, and what has happened to it.</summary>
/// <param name="Id">The batch ID.</param>
/// <param name="Number">The number of its final command.</param>
/// <param name="Items">The numbers of its items.</param>
internal sealed record TrackedBatch(Guid Id, int Number, int[] Items)
{
    internal ConcurrentQueue<Call> Calls { get; } = new();

    /// <summary>What each attempt of the final command has read.</summary>
    internal ConcurrentQueue<RunBatchStatus> Reports { get; } = new();

    public override string ToString() => $"batch {Number}";
}
