namespace Catga.TestKit.Waiting;

/// <summary>How often a fault is repeated. That depends on the command that runs the tests.</summary>
public static class IterationCount
{
    private static readonly bool IsSoak = Environment.GetEnvironmentVariable("CATGA_SOAK") == "true";

    /// <summary>Whether <c>eng/faults</c> runs the tests.</summary>
    public static bool IsLong { get; } = Environment.GetEnvironmentVariable("CATGA_LONG_FAULTS") == "true";

    /// <summary>Chooses the number for this run.</summary>
    /// <param name="brief">The number for <c>eng/test</c>.</param>
    /// <param name="extended">The number for <c>eng/faults</c>.</param>
    /// <param name="soak">The number for <c>eng/faults --soak</c>, if it is another one.</param>
    public static int Of(int brief, int extended, int? soak = null) =>
        !IsLong ? brief : IsSoak ? soak ?? extended : extended;
}
