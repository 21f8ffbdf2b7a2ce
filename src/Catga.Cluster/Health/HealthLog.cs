namespace Catga.Cluster.Health;

/// <summary>Event IDs 3950 to 3959.</summary>
internal static partial class HealthLog
{
    [LoggerMessage(EventId = 3951, Level = LogLevel.Warning,
        Message = "CATGA3951: {Path} runs all health checks, so it returns 503 while {Check} fails. If it is a "
            + "liveness probe, exclude that check with HealthCheckOptions.Predicate. Any predicate turns this warning "
            + "off")]
    internal static partial void IncludesCheck(ILogger logger, string path, string check);
}
