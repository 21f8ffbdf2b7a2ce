using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Outbox;

/// <summary>Records which relays are registered, so that a custom one can replace the others in any order.</summary>
internal sealed class RelayRegistration(IServiceCollection services)
{
    private readonly List<ServiceDescriptor> _builtIn = [];

    /// <summary>Whether the application has replaced the built-in relays.</summary>
    internal bool IsCustom { get; private set; }

    /// <summary>Whether the application runs its own code on the leader, which can publish the outbox.</summary>
    internal bool HasLeaderTask { get; set; }

    /// <summary>The number of built-in relays whose hosted service the application has not removed.</summary>
    internal int BuiltInCount => _builtIn.Count(services.Contains);

    internal static RelayRegistration Of(IServiceCollection services)
    {
        if (services.FirstOrDefault(service => service.ServiceType == typeof(RelayRegistration))
            is not { ImplementationInstance: RelayRegistration registration })
        {
            registration = new(services);
            services.AddSingleton(registration);
        }

        return registration;
    }

    /// <summary>Registers a built-in relay, unless the application has a custom one.</summary>
    internal static void AddBuiltIn(IServiceCollection services, string description, Action addHostedService)
    {
        RelayRegistration registration = Of(services);
        if (registration.IsCustom)
            return;

        ProcessPart.AddTo(services, ProcessPartKind.Relay, _ => description);
        int before = services.Count;
        addHostedService();
        registration._builtIn.AddRange(services.Skip(before).Where(each => each.ServiceType == typeof(IHostedService)));
    }

    /// <summary>Removes the built-in relays, and keeps later calls from adding one.</summary>
    internal static void ReplaceBuiltIn(IServiceCollection services, string description)
    {
        RelayRegistration registration = Of(services);
        registration.IsCustom = true;
        foreach (ServiceDescriptor relay in registration._builtIn)
            services.Remove(relay);
        ProcessPart.AddTo(services, ProcessPartKind.Relay, _ => description);
    }
}
