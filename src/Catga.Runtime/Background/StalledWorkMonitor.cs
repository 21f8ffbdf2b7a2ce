using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Catga.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Background;

/// <summary>Reports stalled work, which is due but makes no progress, to the health check and metrics.</summary>
internal sealed class StalledWorkMonitor : IHealthCheck, IDisposable
{
    private readonly ConcurrentDictionary<string, StallTracker> _work = new(StringComparer.Ordinal);
    private readonly Meter _meter = new(CatgaTelemetry.MeterName);
    private readonly TimeProvider _clock;

    public StalledWorkMonitor(TimeProvider clock)
    {
        _clock = clock;
        _meter.CreateObservableGauge(
            CatgaTelemetry.WorkStandstill,
            () => _work.Select(work => new Measurement<double>(
                work.Value.StallDuration.TotalSeconds,
                KeyValuePair.Create<string, object?>(CatgaTelemetry.WorkName, work.Key))),
            "s",
            "Time that due work has made no progress.");
    }

    /// <summary>The names of hung handlers, keyed by the task that completes when they return.</summary>
    internal ConcurrentDictionary<Task, string> Hung { get; } = new();

    /// <summary>Callbacks that describe work that keeps failing while other work makes progress.</summary>
    internal ConcurrentQueue<Func<IEnumerable<string>>> ProblemSources { get; } = new();

    /// <summary>Registers the monitor and its health check, unless already registered.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(StalledWorkMonitor)))
            return;

        // Degraded instead of unhealthy, because a probe that restarts the process would not repair its database.
        services.AddSingleton<StalledWorkMonitor>().Configure<HealthCheckServiceOptions>(static health =>
            health.Registrations.Add(new(
                "catga-work",
                static provider => provider.GetRequiredService<StalledWorkMonitor>(),
                HealthStatus.Degraded,
                tags: null)));
    }

    internal StallTracker Watch(string name, TimeSpan? stallThreshold = null) =>
        _work[name] = new(stallThreshold ?? TimeSpan.FromMinutes(1), _clock);

    // The result can be visible to anyone, so it contains no exception messages.
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        string problems = string.Join(' ', _work.Where(work => work.Value.IsStalled).Select(work =>
            $"The work '{work.Key}' is due but has made no progress for "
            + $"{(long)work.Value.StallDuration.TotalSeconds} s."
            + (work.Value.Failure is { } failure ? $" It fails with {failure}; see the log." : "")
            + (work.Value.Reason is { } reason ? $" {reason}" : ""))
            .Union(ProblemSources.SelectMany(find => find()))
            .Union(Hung.Values.Select(handler => $"{handler} hangs and ignores its cancellation token.")));
        return Task.FromResult(problems.Length == 0
            ? HealthCheckResult.Healthy("No work is stalled")
            : new HealthCheckResult(context.Registration.FailureStatus, problems));
    }

    public void Dispose() => _meter.Dispose();
}
