using System.Diagnostics.CodeAnalysis;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;
using Catga.Messaging;
using Catga.Settings;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers keyed tasks, which run once per key and are distributed across the nodes.</summary>
public static class KeyedTaskRegistrationExtensions
{
    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;
    private const int MaxNameLength = 100;

    /// <summary>Runs a task once per key in a fixed list, distributed across the nodes that call this method.</summary>
    /// <remarks>You must also register a cluster, before or after this call.</remarks>
    /// <typeparam name="TTask">
    /// The task type. Catga registers it as a scoped service, unless it is already registered.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="keys">
    /// The keys, each 1 to 200 characters long. The log and the health check report invalid keys, and the valid keys
    /// still run.
    /// </param>
    /// <param name="name">
    /// The name that identifies the task across nodes: 1 to 100 characters, without slashes. Default: the class name.
    /// If you rename the class, pass its former name; otherwise, each key runs twice during the deployment.
    /// </param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The name is invalid or is used by another task.</exception>
    public static IServiceCollection AddSingletonTasks<[DynamicallyAccessedMembers(Constructors)] TTask>(
        this IServiceCollection services, IEnumerable<string> keys, string? name = null)
        where TTask : class, IKeyedTask
    {
        ArgumentNullException.ThrowIfNull(keys);
        string[] all = [.. keys];
        Task<IEnumerable<string>> listed = Task.FromResult<IEnumerable<string>>(all);
        return Add<TTask>(services, name, (_, _) => listed, all.ToHashSet(StringComparer.Ordinal));
    }

    /// <summary>
    /// Runs a task once per key that a service provides, distributed across the nodes that call this method.
    /// </summary>
    /// <remarks>You must also register a cluster, before or after this call.</remarks>
    /// <typeparam name="TTask">
    /// The task type. Catga registers it as a scoped service, unless it is already registered.
    /// </typeparam>
    /// <typeparam name="TSource">The type that provides the keys. Catga registers it in the same way.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="name">
    /// The name that identifies the task across nodes: 1 to 100 characters, without slashes. Default: the class name.
    /// If you rename the class, pass its former name; otherwise, each key runs twice during the deployment.
    /// </param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The name is invalid or is used by another task.</exception>
    public static IServiceCollection AddSingletonTasks<
        [DynamicallyAccessedMembers(Constructors)] TTask, [DynamicallyAccessedMembers(Constructors)] TSource>(
        this IServiceCollection services, string? name = null)
        where TTask : class, IKeyedTask
        where TSource : class, IKeySource
    {
        Add<TTask>(
            services, name, static (scope, token) => scope.GetRequiredService<TSource>().ListKeysAsync(token),
            fixedKeys: null);
        services.TryAddScoped<TSource>();
        return services;
    }

    /// <summary>Registers the key services that every node needs, because any dashboard can show keys.</summary>
    internal static void AddKeyLocks(this IServiceCollection services)
    {
        services.TryAddSingleton<Locks.LockClient>();
        services.AddRequestHandler<KeysReleased, Unit, BatchedLockClient>();
        services.TryAddSingleton<IBatchedLockClient>(
            static provider => provider.GetRequiredService<BatchedLockClient>());
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, KeyedTaskJson.Default));
    }

    internal static void CheckName(string kind, string name)
    {
        if (string.IsNullOrWhiteSpace(name) || name.Length > MaxNameLength
            || name.Contains('/', StringComparison.Ordinal))
        {
            throw new ArgumentException(
                $"A {kind} name must have 1 to {MaxNameLength} characters and no slash, but the name is '{name}'.",
                nameof(name));
        }
    }

    // Called by factories, so that a missing cluster gets this message, and not one about an internal service.
    internal static KeyedTaskServices CreateParts(IServiceProvider provider, string call) =>
        provider.GetService<IBatchedLockClient>() is null
            ? throw new InvalidOperationException(
                $"{call} needs a cluster. Call "
                + (provider.GetService<Startup.OneCallServiceRegistration>() is null
                    ? "AddCatgaCluster()"
                    : "UseLeader()")
                + " when you register services.")
            : ActivatorUtilities.CreateInstance<KeyedTaskServices>(provider);

    internal static void AddKeyOptions(this IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(KeyedTaskDefinition)
            || service.ServiceType == typeof(Owners.ClaimDefinition)))
        {
            return;
        }

        new SettingsSection("Cluster:Tasks", typeof(KeyedTaskOptions)).AddTo<KeyedTaskOptions>(services);
        services.AddOptions<KeyedTaskOptions>()
            .Validate(
                static options => options.MaxKeys is >= 1 and <= 50_000,
                "Cluster:Tasks:MaxKeys must be 1 to 50,000.")
            .Validate(
                static options => options.ClaimDrainRate is >= 0 and <= 50_000,
                "Cluster:Tasks:ClaimDrainRate must be 0 to 50,000.")
            .Validate(
                static options => options.RefreshInterval is { TotalSeconds: >= 1, TotalDays: <= 1 },
                "Cluster:Tasks:RefreshInterval must be at least 1 s and at most 1 day.")
            .Validate(
                static options => options.RetryDelay is { TotalMilliseconds: >= 1, TotalDays: <= 1 },
                "Cluster:Tasks:RetryDelay must be at least 1 ms and at most 1 day.")
            .ValidateOnStart();
    }

    private static IServiceCollection Add<[DynamicallyAccessedMembers(Constructors)] TTask>(
        IServiceCollection services,
        string? name,
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> listKeys,
        IReadOnlySet<string>? fixedKeys)
        where TTask : class, IKeyedTask
    {
        ArgumentNullException.ThrowIfNull(services);
        name ??= typeof(TTask).Name;
        CheckName("task", name);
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
        return services.AddSingleton(new KeyedTaskDefinition(name, typeof(TTask), listKeys, fixedKeys));
    }

    private static void AddHost(IServiceCollection services)
    {
        services.AddSingleton(static provider => ActivatorUtilities.CreateInstance<KeyedTaskHost>(
            provider, CreateParts(provider, "AddSingletonTasks()")));
        services.AddHostedService(static provider => provider.GetRequiredService<KeyedTaskHost>());
        services.AddSingleton<IShutdownHandOverParticipant>(
            static provider => provider.GetRequiredService<KeyedTaskHost>());
        services.Configure<HealthCheckServiceOptions>(static health => health.Registrations.Add(new(
            KeyedTaskHost.HealthCheck,
            static provider => provider.GetRequiredService<KeyedTaskHost>(),
            HealthStatus.Degraded,
            tags: null)));
        services.AddKeyOptions();
    }
}
