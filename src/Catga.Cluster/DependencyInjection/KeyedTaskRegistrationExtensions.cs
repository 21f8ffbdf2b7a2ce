using System.Diagnostics.CodeAnalysis;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;
using Catga.Messaging;
using Catga.Settings;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers tasks that run once for each key, spread over the nodes.</summary>
public static class KeyedTaskRegistrationExtensions
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;
    private const int LongestName = 100;

    /// <summary>Runs a task once for each key of a fixed list, spread over the nodes that have this call.</summary>
    /// <remarks>The application also needs a cluster, before or after this call.</remarks>
    /// <typeparam name="TTask">
    /// The task. It is registered as a scoped service, unless it is registered already.
    /// </typeparam>
    /// <param name="services">The services.</param>
    /// <param name="keys">
    /// The keys, with 1 to 200 characters each. The log and the health check name any other key, and the rest run.
    /// </param>
    /// <param name="name">
    /// The name by which the nodes know the task: 1 to 100 characters without a slash. Default: the name of the class.
    /// If you rename the class, pass its former name, or each key runs twice during the deployment.
    /// </param>
    /// <returns>The same services.</returns>
    /// <exception cref="ArgumentException">The name is not valid, or another task has it.</exception>
    public static IServiceCollection AddSingletonTasks<[DynamicallyAccessedMembers(Constructors)] TTask>(
        this IServiceCollection services, IEnumerable<string> keys, string? name = null)
        where TTask : class, IKeyedTask
    {
        ArgumentNullException.ThrowIfNull(keys);
        Task<IEnumerable<string>> listed = Task.FromResult<IEnumerable<string>>([.. keys]);
        return Add<TTask>(services, name, (_, _) => listed, hasFixedKeys: true);
    }

    /// <summary>
    /// Runs a task once for each key that a service lists, spread over the nodes that have this call.
    /// </summary>
    /// <remarks>The application also needs a cluster, before or after this call.</remarks>
    /// <typeparam name="TTask">
    /// The task. It is registered as a scoped service, unless it is registered already.
    /// </typeparam>
    /// <typeparam name="TSource">Lists the keys. It is registered in the same way.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="name">
    /// The name by which the nodes know the task: 1 to 100 characters without a slash. Default: the name of the class.
    /// If you rename the class, pass its former name, or each key runs twice during the deployment.
    /// </param>
    /// <returns>The same services.</returns>
    /// <exception cref="ArgumentException">The name is not valid, or another task has it.</exception>
    public static IServiceCollection AddSingletonTasks<
        [DynamicallyAccessedMembers(Constructors)] TTask, [DynamicallyAccessedMembers(Constructors)] TSource>(
        this IServiceCollection services, string? name = null)
        where TTask : class, IKeyedTask
        where TSource : class, IKeySource
    {
        Add<TTask>(
            services, name, static (scope, token) => scope.GetRequiredService<TSource>().ListKeysAsync(token),
            hasFixedKeys: false);
        services.TryAddScoped<TSource>();
        return services;
    }

    /// <summary>Registers what every node needs, because each one can show the keys in its dashboard.</summary>
    internal static void AddKeyLocks(this IServiceCollection services)
    {
        services.AddRequestHandler<KeysReleased, Unit, KeyLocks>();
        services.TryAddSingleton<IKeyLocks>(static provider => provider.GetRequiredService<KeyLocks>());
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, KeyedTaskJson.Default));
    }

    private static IServiceCollection Add<[DynamicallyAccessedMembers(Constructors)] TTask>(
        IServiceCollection services,
        string? name,
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> listKeys,
        bool hasFixedKeys)
        where TTask : class, IKeyedTask
    {
        ArgumentNullException.ThrowIfNull(services);
        name ??= typeof(TTask).Name;
        if (string.IsNullOrWhiteSpace(name) || name.Length > LongestName
            || name.Contains('/', StringComparison.Ordinal))
        {
            throw new ArgumentException(
                $"The name of a task needs 1 to {LongestName} characters without a slash, and is '{name}'.",
                nameof(name));
        }

        KeyedTaskDefinition[] others =
        [
            .. services.Where(service => service.ServiceType == typeof(KeyedTaskDefinition))
                .Select(service => (KeyedTaskDefinition)service.ImplementationInstance!),
        ];
        if (Array.Find(others, other => other.Name == name) is { } same)
        {
            throw new ArgumentException(
                $"{same.Type} is already registered with the name '{name}'. List all keys in one call, or pass "
                + "another name.",
                nameof(name));
        }

        if (others.Length == 0)
            AddHost(services);
        services.TryAddScoped<TTask>();
        return services.AddSingleton(new KeyedTaskDefinition(name, typeof(TTask), listKeys, hasFixedKeys));
    }

    private static void AddHost(IServiceCollection services)
    {
        // Factories, so that a missing cluster gets this message, and not one about an internal service.
        services.AddSingleton(static provider => provider.GetService<IKeyLocks>() is null
            ? throw new InvalidOperationException(
                "AddSingletonTasks() needs a cluster. Call "
                + (provider.GetService<Starting.ServiceSetup>() is null ? "AddCatgaCluster()" : "UseLeader()")
                + " too, where you register the services.")
            : ActivatorUtilities.CreateInstance<KeyedTaskHost>(
                provider, ActivatorUtilities.CreateInstance<KeyedTaskParts>(provider)));
        services.AddHostedService(static provider => provider.GetRequiredService<KeyedTaskHost>());
        services.AddSingleton<IHandsOver>(static provider => provider.GetRequiredService<KeyedTaskHost>());
        services.Configure<HealthCheckServiceOptions>(static health => health.Registrations.Add(new(
            KeyedTaskHost.HealthCheck,
            static provider => provider.GetRequiredService<KeyedTaskHost>(),
            HealthStatus.Degraded,
            tags: null)));

        new SettingsSection("Cluster:Tasks", typeof(KeyedTaskOptions)).AddTo<KeyedTaskOptions>(services);
        services.AddOptions<KeyedTaskOptions>()
            .Validate(
                static options => options.MaxKeys is >= 1 and <= 50_000,
                "Cluster:Tasks:MaxKeys must be 1 to 50,000.")
            .Validate(
                static options => options.RefreshInterval is { TotalSeconds: >= 1, TotalDays: <= 1 },
                "Cluster:Tasks:RefreshInterval must be at least 1 s and at most 1 day.")
            .Validate(
                static options => options.RetryDelay is { TotalMilliseconds: >= 1, TotalDays: <= 1 },
                "Cluster:Tasks:RetryDelay must be at least 1 ms and at most 1 day.")
            .ValidateOnStart();
    }
}
