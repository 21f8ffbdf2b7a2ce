namespace Catga.Background;

/// <summary>Measures the times that must pass even if the test of an application holds its clock.</summary>
internal static class RealTime
{
    internal static TimeProvider Real(this TimeProvider clock) => clock is IRunsByItself ? clock : TimeProvider.System;
}

/// <summary>Marks a clock that never stands, such as that of a simulation.</summary>
internal interface IRunsByItself;
