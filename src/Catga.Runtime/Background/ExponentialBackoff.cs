namespace Catga.Background;

/// <summary>Calculates the exponential backoff between attempts.</summary>
internal static class ExponentialBackoff
{
    /// <summary>Returns the delay after a number of failures, which is at least 1.</summary>
    internal static TimeSpan Delay(int failures, TimeSpan first, TimeSpan maxDelay, int factor = 2)
    {
        double ticks = first.Ticks * Math.Pow(factor, failures - 1);
        return ticks < maxDelay.Ticks ? TimeSpan.FromTicks((long)ticks) : maxDelay;
    }
}
