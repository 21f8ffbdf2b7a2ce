using System.Diagnostics.CodeAnalysis;
using Catga.Cluster.Engines;
using Catga.Cluster.Replication;
using Catga.Cluster.Settings;
using Catga.Raft.Hosting;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Chooses DotNext for an application that configures DotNext's storage, and references its package.</summary>
/// <remarks>Any other engine replaces this choice, and so does a state that needs embedded Raft.</remarks>
internal sealed class DotNextByDefault
{
    private const string Registration = "Catga.Cluster.DotNext.DefaultEngineRegistration, Catga.Cluster.DotNext";

    private EngineParts? _parts;

    /// <summary>Records the call of <c>UseInMemoryConfigurationStorage</c>, before or after the others.</summary>
    public static void Request(IServiceCollection services)
    {
        if (Find(services) is null)
            services.AddSingleton(new DotNextByDefault());
        Apply(services);
    }

    /// <summary>Replaces embedded Raft if that is only the default.</summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The name is a constant.")]
    public static void Apply(IServiceCollection services)
    {
        if (Find(services) is not { } request || !HasDefaultRaft(services)
            || Type.GetType(Registration, throwOnError: false) is not { } type)
        {
            return;
        }

        ServiceDescriptor[] before = [.. services];
        ((IEngineRegistration)Activator.CreateInstance(type)!).AddTo(services);
        services.AddOptions<RaftClusterConfiguration>().Validate(
            static cluster => !StatePathResolver.HasRaftState(cluster.PersistentStatePath),
            "Cluster:PersistentStatePath has the data of embedded Raft, but UseInMemoryConfigurationStorage() chooses "
            + "DotNext, because the project references Catga.Cluster.DotNext. To keep embedded Raft, remove that call. "
            + "To switch, stop all nodes and call AddDotNextEngine().");
        services.Remove(services.Single(service => service.ServiceType == typeof(EngineParts)));
        services.AddSingleton(request._parts = new([.. services.Except(before)]));
    }

    /// <summary>Returns to embedded Raft, if this class has chosen the engine.</summary>
    public static void Undo(IServiceCollection services)
    {
        if (Find(services)?._parts is { } own
            && services.Any(service => !service.IsKeyedService && ReferenceEquals(service.ImplementationInstance, own)))
        {
            services.RemoveEngineParts();
            services.AddEmbeddedRaft();
        }
    }

    private static DotNextByDefault? Find(IServiceCollection services) => services
        .FirstOrDefault(service => service.ServiceType == typeof(DotNextByDefault))
        ?.ImplementationInstance as DotNextByDefault;

    // An application that has a state for the log, or its own DotNext cluster, has made its choice.
    private static bool HasDefaultRaft(IServiceCollection services) =>
        services.Any(service => service.ServiceType == typeof(EngineParts))
        && services.Any(service => Implements(service, typeof(IClusterEngine), typeof(EmbeddedRaft)))
        && services.Where(service => service.ServiceType == typeof(IReplicatedState))
            .All(service => Implements(service, typeof(IReplicatedState), typeof(FencingTokenState)))
        && !services.Any(DotNextSettingsCheck.IsDotNextCluster);

    private static bool Implements(ServiceDescriptor service, Type serviceType, Type implementation) =>
        service.ServiceType == serviceType && !service.IsKeyedService && service.ImplementationType == implementation;
}

/// <summary>Registers an engine of a package that this one does not reference.</summary>
internal interface IEngineRegistration
{
    void AddTo(IServiceCollection services);
}
