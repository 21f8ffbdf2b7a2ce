using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace OrderSystem.Hosting;

/// <summary>The traces and metrics that <c>--otlp</c> turns on.</summary>
internal static class TelemetrySetup
{
    /// <summary>Sends traces, metrics and logs to a collector, by default at http://localhost:4317.</summary>
    public static void AddShopTelemetry(this IServiceCollection services, string node) => services.AddOpenTelemetry()
        .ConfigureResource(resource => resource
            .AddService("order-system", serviceInstanceId: node)
            // Variables such as OTEL_SERVICE_NAME can change the names.
            .AddEnvironmentVariableDetector())
        .WithTracing(tracing => tracing
            .AddAspNetCoreInstrumentation()
            .AddHttpClientInstrumentation()
            .AddCatgaInstrumentation())
        .WithMetrics(metrics => metrics
            .AddAspNetCoreInstrumentation()
            .AddCatgaInstrumentation())
        .WithLogging(configureBuilder: null, options => options.IncludeFormattedMessage = true)
        .UseOtlpExporter();
}
