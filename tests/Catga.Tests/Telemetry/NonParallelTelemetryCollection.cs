namespace Catga.Tests.Telemetry;

/// <summary>
/// Listeners receive data from the whole process, so tests that depend on listeners must not run in parallel.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class NonParallelTelemetryCollection
{
    internal const string Name = "Listeners";
}
