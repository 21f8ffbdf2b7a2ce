namespace Catga.TestKit.Clocks;

/// <summary>A clock whose date is wrong. Its monotonic time and its timers are correct.</summary>
public sealed class SkewedClock : TimeProvider
{
    /// <summary>How far the date is ahead.</summary>
    public TimeSpan Skew { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Skew;
}
