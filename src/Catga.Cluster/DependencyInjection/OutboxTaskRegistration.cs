using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Catga.Messaging;
using Catga.Outbox;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the singleton tasks that use the outbox or the bus.</summary>
internal static class OutboxTaskRegistration
{
    /// <summary>Registers a task that can publish, or that needs an outbox which is not registered yet.</summary>
    /// <returns>False for every other task.</returns>
    public static bool TryAdd<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TTask>(
        IServiceCollection services)
        where TTask : SingletonTaskRunner
    {
        ParameterInfo[] needs = typeof(TTask).GetConstructors() is [var only] ? only.GetParameters() : [];
        bool needsOutbox = needs.Any(each => each.ParameterType == typeof(IOutboxStore) && !each.IsOptional);
        bool publishes = Array.FindAll(needs, each => each.ParameterType == typeof(IMessageBus)) is [var bus]
            && !bus.IsDefined(typeof(FromKeyedServicesAttribute));
        if (!publishes && (!needsOutbox || services.Any(service => service.ServiceType == typeof(IOutboxStore))))
            return false;

        // Otherwise, the container would fail before Catga's checks run, and mention only the service.
        services.AddHostedService(provider => !needsOutbox || provider.GetService<IOutboxStore>() is not null
            ? ActivatorUtilities.CreateInstance<TTask>(provider, publishes ? FindBus(provider) : [])
            : throw new InvalidOperationException(
                $"{typeof(TTask).Name} needs an IOutboxStore, but the application has no outbox. Call "
                + "AddReplicatedStore() or AddCatgaEntityFramework<TContext>() when you register services, or "
                + "AddInMemoryOutbox() if messages may be lost when the process exits."));
        return true;
    }

    private static object[] FindBus(IServiceProvider provider) =>
        provider.GetService<CustomRelayMonitor>() is { HasBuiltIn: true } monitor
        && provider.GetService<IMessageBus>() is { } bus
            ? [new TaskMessageBus(bus, monitor)]
            : [];
}
