namespace Catga.Background;

/// <summary>Provides a clock that advances even if an application's test uses a fake clock.</summary>
internal static class RealClockExtensions
{
    internal static TimeProvider Real(this TimeProvider clock) =>
        clock is ISelfAdvancingClock ? clock : TimeProvider.System;
}

/// <summary>Marks a clock that advances by itself, such as that of a simulation.</summary>
internal interface ISelfAdvancingClock;
