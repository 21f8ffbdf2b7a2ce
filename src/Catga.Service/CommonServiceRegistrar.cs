using Catga.AspNetCore;
using Catga.Behaviors;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Health;
using Catga.Dispatch;
using Catga.Jobs;
using Catga.Service.Defaults;
using Catga.Service.Web;
using Catga.Settings;
using Catga.Startup;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Polly.Retry;
using Polly.Timeout;

namespace Catga.Service;

/// <summary>Registers the services that are common to all stores.</summary>
internal static class CommonServiceRegistrar
{
    internal static OneCallServiceRegistration? Find(IServiceCollection services) =>
        (OneCallServiceRegistration?)services
            .FirstOrDefault(service => service.ServiceType == typeof(OneCallServiceRegistration))
            ?.ImplementationInstance;

    /// <summary>Marks the application as a service that one call sets up.</summary>
    internal static void Begin(IServiceCollection services, string call)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (Find(services) is { } earlier)
        {
            throw new InvalidOperationException(
                $"A service can have only one store, but the application calls {call} after {earlier.Call}. Remove one "
                + "of the calls. Additional DbContext types for the same database need no call: they join each "
                + "transaction.");
        }

        // The startup check is registered with the catalog, and must run before any background work.
        _ = RouteCatalog.Of(services);
        services.AddSingleton(new OneCallServiceRegistration(call));
    }

    /// <summary>Adds jobs, handler behaviors, health checks and error responses.</summary>
    internal static void Complete(IServiceCollection services)
    {
        services.KeepHostInOrder();
        services.AddJobs();
        DefaultBehaviors.AddTo(services);

        // Without a cluster, nothing else reads this section.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<RaftClusterConfiguration>>(static provider =>
            new ConfigureOptions<RaftClusterConfiguration>(node => node.MapHealth =
                !bool.TryParse(provider.GetService<IConfiguration>()?["Cluster:MapHealth"], out bool maps) || maps)));
        services.AddHealthChecks();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, HealthStartupFilter>());
        services.AddCatgaExceptionHandler();
        services.AddSingleton<IStartupFilter, ErrorStartupFilter>();
        services.AddSingleton<IDeveloperPageExceptionFilter, DeveloperPageFilter>();
        services.AddSingleton<MatcherPolicy, BadRequestDiagnosticPolicy>();
        services.AddSingleton<IStartupCheck, ExceptionHandlerOrderCheck>();

        new SettingsSection("Catga:Retry", typeof(RetryStrategyOptions<CatgaError?>))
        {
            Only = ["MaxRetryAttempts", "Delay", "BackoffType", "UseJitter"],
        }.AddTo<ResilienceOptions>(services, static options => options.Retry);
        new SettingsSection("Catga:Timeout", typeof(TimeoutStrategyOptions)) { Only = ["Timeout"] }
            .AddTo<ResilienceOptions>(services, static options => options.Timeout);
    }

    internal static void AddClusterHealth(IServiceCollection services) =>
        AddHealthCheckOnce(services, ClusterHealthCheck.Name, static health => health.AddClusterHealthCheck());

    /// <summary>Adds a health check that the application may add too. A duplicate name would fail startup.</summary>
    internal static void AddHealthCheckOnce(IServiceCollection services, string name, Action<IHealthChecksBuilder> add)
    {
        add(services.AddHealthChecks());
        services.PostConfigure<HealthCheckServiceOptions>(health =>
        {
            HealthCheckRegistration[] named = [.. health.Registrations.Where(check => check.Name == name)];
            foreach (HealthCheckRegistration again in named.Skip(1))
                health.Registrations.Remove(again);
        });
    }
}
