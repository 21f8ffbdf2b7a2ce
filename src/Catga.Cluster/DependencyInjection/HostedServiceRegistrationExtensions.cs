using System.Diagnostics.CodeAnalysis;
using Catga.Cluster.SingletonTasks;
using Catga.Outbox;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Runs ordinary hosted services on the leader only.</summary>
public static class HostedServiceRegistrationExtensions
{
    /// <summary>
    /// Runs a <see cref="BackgroundService"/> or another hosted service only while this node is the leader. Call this
    /// method instead of <c>AddHostedService</c>.
    /// </summary>
    /// <remarks>
    /// Catga creates and starts a new instance for each leadership term, and stops and disposes it when the term ends.
    /// If the service throws, Catga logs the exception and starts a new instance after a backoff. Do not also
    /// register the service as a singleton, because no instance runs on a follower.
    /// </remarks>
    /// <typeparam name="TService">The service type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddHostedServiceOnLeader<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        this IServiceCollection services)
        where TService : class, IHostedService => services
        .AddHostedServiceOnLeader(static provider => ActivatorUtilities.CreateInstance<TService>(provider))
        .AddSingleton<IStartupCheck>(static provider => new LeaderServiceDependencyCheck(typeof(TService), provider));

    /// <summary>Runs a hosted service that a factory creates only while this node is the leader.</summary>
    /// <remarks>A second factory for the type fails the startup. To run several instances, give each a name.</remarks>
    /// <typeparam name="TService">The service type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="factory">Creates a new instance for each leadership term.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddHostedServiceOnLeader<TService>(
        this IServiceCollection services, Func<IServiceProvider, TService> factory)
        where TService : class, IHostedService
    {
        _ = AddChecks(services, name: null, factory);
        return services.AddHostedService(provider => Create(services, provider, typeof(TService).Name, factory));
    }

    /// <summary>Runs one of several hosted services of the same type only while this node is the leader.</summary>
    /// <typeparam name="TService">The service type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="name">Identifies the instance in logs. It must be unique for the type.</param>
    /// <param name="factory">Creates a new instance for each leadership term.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddHostedServiceOnLeader<TService>(
        this IServiceCollection services, string name, Func<IServiceProvider, TService> factory)
        where TService : class, IHostedService
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return AddChecks(services, name, factory)
            ? services.AddSingleton<IHostedService>(
                provider => Create(services, provider, $"{typeof(TService).Name} ({name})", factory))
            : services;
    }

    /// <summary>Registers the startup checks, and returns whether the type and name are new.</summary>
    private static bool AddChecks<TService>(
        IServiceCollection services, string? name, Func<IServiceProvider, TService> factory)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(factory);
        services.TryAddSingleton<IClusterCoordinator>(ClusterRegistrationExtensions.MissingCluster);
        RelayRegistration.Of(services).HasLeaderTask = true;
        services.AddSingleton<IStartupCheck>(
            new InjectableLeaderServiceCheck(typeof(TService), nameof(AddHostedServiceOnLeader), services));
        return DuplicateLeaderServiceCheck.AddTo(services, typeof(TService), name, factory);
    }

    private static HostedServiceOnLeader<TService> Create<TService>(
        IServiceCollection services, IServiceProvider provider, string name, Func<IServiceProvider, TService> factory)
        where TService : class, IHostedService => services.Any(RunsOnEveryNode<TService>)
        ? throw new InvalidOperationException(
            $"{typeof(TService).Name} is registered with both AddHostedServiceOnLeader and AddHostedService, so it "
            + "would run on every node. Remove the call to AddHostedService.")
        : new(
            name,
            factory,
            provider.GetRequiredService<IServiceScopeFactory>(),
            provider.GetRequiredService<IClusterCoordinator>(),
            provider.GetRequiredService<IOptions<HostOptions>>(),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<TService>>());

    private static bool RunsOnEveryNode<TService>(ServiceDescriptor service) =>
        service.ServiceType == typeof(IHostedService) && !service.IsKeyedService
        && InjectableLeaderServiceCheck.ImplementationOf(service) == typeof(TService);
}
