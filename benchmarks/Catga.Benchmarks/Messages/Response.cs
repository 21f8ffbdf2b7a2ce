namespace Catga.Benchmarks.Messages;

/// <summary>
/// The response of every handler. It is created once, so that a benchmark counts only the allocations of the dispatch.
/// </summary>
public sealed record Response(int Number)
{
    public static readonly Response Ready = new(42);
}
