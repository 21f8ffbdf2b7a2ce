using Catga.Startup;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Finds a service that runs only on the leader, although other code can inject it on every node.</summary>
/// <param name="service">The class of the service.</param>
/// <param name="call">The method that has registered it.</param>
/// <param name="services">All registrations of the application.</param>
internal sealed class InjectableLeaderServiceCheck(
    Type service, string call, IServiceCollection services) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (services.Any(IsShared))
        {
            report.Add(
                WarningCode.LeaderServiceIsSingleton,
                $"{service.Name} is registered with {call} and also as a singleton. Code that injects it can get an "
                + "instance that does not run, such as on a follower or after a leader change, so work that it passes "
                + "to this instance is never done. Remove the singleton, and pass work with EnqueueAsync or a table.");
        }

        return default;
    }

    /// <summary>The class that a registration creates, as far as it is known without creating it.</summary>
    internal static Type? ImplementationOf(ServiceDescriptor registration) => registration.IsKeyedService
        ? registration.KeyedImplementationType ?? registration.KeyedImplementationInstance?.GetType()
        : registration.ImplementationType ?? registration.ImplementationInstance?.GetType()
            ?? registration.ImplementationFactory?.GetType().GenericTypeArguments[1];

    private bool IsShared(ServiceDescriptor registration) =>
        registration.Lifetime == ServiceLifetime.Singleton && registration.ServiceType != typeof(IHostedService)
        && (registration.ServiceType == service || ImplementationOf(registration) == service);
}
