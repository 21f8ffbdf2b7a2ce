using System.Diagnostics.CodeAnalysis;
using Catga.Cluster.Engines;
using Catga.Cluster.Listeners;
using Catga.Cluster.Replication;
using Catga.Cluster.Telemetry;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Identity;
using Catga.Settings;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the engine that elects the leader.</summary>
public static class EngineRegistrationExtensions
{
    // A node's other options are read directly from the Cluster section.
    private static string[] LogSettings =>
    [
        nameof(RaftHostOptions.SnapshotEveryEntries), nameof(RaftHostOptions.SnapshotEveryBytes),
        nameof(RaftHostOptions.SegmentBytes), nameof(RaftHostOptions.MaxCommandBytes),
        nameof(RaftHostOptions.MaxPendingProposals), nameof(RaftHostOptions.LeaseReads),
    ];

    /// <summary>
    /// Replaces embedded Raft with another engine. Call this method before or after <c>AddCatgaCluster</c>.
    /// </summary>
    /// <typeparam name="TEngine">The engine type.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddClusterEngine<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TEngine>(
        this IServiceCollection services)
        where TEngine : class, IClusterEngine
    {
        ArgumentNullException.ThrowIfNull(services);
        services.RemoveEngineParts();
        services.RemovePlaceholder(MissingNode);
        services.Replace(ServiceDescriptor.Singleton<IClusterEngine, TEngine>());

        // The replicated store resolves the node at startup, which then fails with this message.
        services.TryAddSingleton<IRaftHost>(static _ => throw new InvalidOperationException(
            $"AddReplicatedStore needs the embedded Raft, but this application uses {typeof(TEngine).Name}, which only "
            + "elects the leader. Remove one of the two."));
        services.AddOptions<RaftClusterConfiguration>().ValidateOnStart();

        // Only Catga.Testing passes EmbeddedRaft here. Its nodes send only what a test causes, so no probe runs.
        if (typeof(TEngine) != typeof(EmbeddedRaft))
            services.AddBackgroundSenders();
        else
            services.RemoveBackgroundSenders();
        return services;
    }

    internal static void RemoveEngineParts(this IServiceCollection services)
    {
        if (services.FirstOrDefault(service => service.ServiceType == typeof(EngineParts))
            is { ImplementationInstance: EngineParts former } engine)
        {
            services.Remove(engine);
            foreach (ServiceDescriptor part in former.Parts)
                services.Remove(part);
        }
    }

    /// <summary>Makes startup fail with a clear error if <c>AddCatgaCluster</c> is never called.</summary>
    internal static void RequireNode(this IServiceCollection services) =>
        services.TryAddSingleton<IRaftHost>(MissingNode);

    /// <summary>Makes the replicated store the state of the Raft log.</summary>
    internal static void AddStoreState(this IServiceCollection services, Func<IServiceProvider, IReplicatedState> state)
    {
        DotNextByDefault.Undo(services);
        if (services.FirstOrDefault(service =>
            !service.IsKeyedService && service.ImplementationType == typeof(FencingTokenState)) is { } empty)
        {
            services.Remove(empty);
        }

        services.AddSingleton(state).AddSingleton<ReplicatedStoreMarker>();
    }

    /// <summary>Registers the checks for settings and services that do not fit the engine.</summary>
    internal static void AddEngineChecks(this IServiceCollection services)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, EngineLimitsCheck>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, UnusedReplicatedStateCheck>(
            provider => new(services, provider.GetRequiredService<IClusterEngine>())));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, DotNextSettingsCheck>(provider => new(
            services,
            provider.GetRequiredService<IClusterEngine>(),
            provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value,
            provider.GetService<IConfiguration>())));
    }

    /// <summary>Registers the embedded Raft, unless the application has chosen another engine.</summary>
    internal static void AddEmbeddedRaft(this IServiceCollection services)
    {
        services.RemovePlaceholder(MissingNode);
        if (services.Any(service => service.ServiceType == typeof(IClusterEngine)))
            return;

        ServiceDescriptor[] before = [.. services];
        services.TryAddSingleton<IReplicatedState, FencingTokenState>();
        services.TryAddSingleton<IReplicatedLog>(static provider => provider.GetRequiredService<IRaftHost>());
        services.AddSingleton<IClusterEngine, EmbeddedRaft>();

        // The check of the node's options also checks the settings of the cluster, so that an error is reported once.
        services.AddOptions<RaftHostOptions>()
            .ValidateOnStart()
            .Configure<IOptions<RaftClusterConfiguration>>((host, cluster) => Apply(cluster.Value, host))
            .Configure<IServiceProvider>(static (host, provider) =>
            {
                host.WarnsOfEvenCount = new WarningFilter(provider).Allows(WarningCode.EvenMemberCount);
                host.DecorateState = state => state is IBuiltInState
                    ? state
                    : new ApplicationState(state, provider.GetRequiredService<ILogger<ApplicationState>>());
            });

        new SettingsSection("Cluster:Raft", typeof(RaftHostOptions)) { Only = LogSettings }
            .AddTo<RaftHostOptions>(services);

        // Tests register their own node.
        if (!services.Any(service => service.ServiceType == typeof(IRaftHost)))
            services.AddNode();
        services.AddSingleton(new EngineParts([.. services.Except(before)]));
    }

    /// <summary>Removes a placeholder registration that only throws an error about a missing call.</summary>
    internal static void RemovePlaceholder(this IServiceCollection services, Func<IServiceProvider, object> placeholder)
    {
        // Two delegates for one method are not equal if their types differ, so compare the methods.
        if (services.FirstOrDefault(service =>
            !service.IsKeyedService && service.ImplementationFactory?.Method == placeholder.Method) is { } missing)
        {
            services.Remove(missing);
        }
    }

    private static IRaftHost MissingNode(IServiceProvider provider) => throw new InvalidOperationException(
        "AddReplicatedStore() needs a cluster, even on a single node. Call AddCatgaCluster() when you register "
        + "services.");

    private static void AddNode(this IServiceCollection services)
    {
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<RaftHostOptions>, RaftHostOptionsValidator>(
                static _ => new RaftHostOptionsValidator(RaftClusterConfiguration.SectionName + ":")));
        services.AddRaft(static _ => { });
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, ListeningStartupFilter>());
        services.AddHostedService<ListeningCheck>();
        services.AddHostedService<StateFolderOwnerCheck>();
        services.AddHostedService<RejoinWarmup>();
        services.AddHostedService(static provider => new StateSizeGauge(
            provider.GetRequiredService<IClusterEngine>(),
            node => provider.GetRequiredService<IOptions<RaftHostOptions>>().Value.PersistentStatePath is { } path
                ? FolderName.PathIn(path, new NodeId(node))
                : null));
        services.AddBackgroundSenders();
    }

    private static void Apply(RaftClusterConfiguration from, RaftHostOptions to)
    {
        to.NodeId = from.NodeId ?? (from.IsAlone ? NameAlone(from.PersistentStatePath) : null);
        to.LocalEndpoint = from.LocalAddress;
        to.IsAlone = from.IsAlone;
        to.Members.Clear();
        foreach (string member in from.Members)
            to.Members.Add(new Uri(member));
        to.JoinsExisting = from.JoinsExisting;
        to.IsStandby = from.Standby;
        to.IsObserver = from.Observer;
        foreach ((string name, string value) in from.Metadata)
            to.Metadata[name] = value;
        to.ElectionTimeout = from.ElectionTimeout;
        to.HeartbeatInterval = from.EffectiveHeartbeatInterval;
        to.PersistentStatePath = from.PersistentStatePath;

        // A single node never shares its secret, so a random one is enough.
        to.Secret = from.Secret ?? (from.IsAlone ? Guid.NewGuid().ToString() : null);
        to.SecondarySecret = from.SecondarySecret;
    }

    // Without an address, the name cannot include a port. Earlier versions named the node localhost:80, and a node that
    // has its data under that name keeps it.
    private static string? NameAlone(string? statePath)
    {
        NodeId earlier = EndpointName.DefaultNode(new Uri("http://localhost"));
        return statePath is not null && Directory.Exists(FolderName.PathIn(statePath, earlier)) ? null : "localhost";
    }
}

/// <summary>The services of an engine that are removed when another engine replaces it.</summary>
internal sealed record EngineParts(IReadOnlyList<ServiceDescriptor> Parts);
