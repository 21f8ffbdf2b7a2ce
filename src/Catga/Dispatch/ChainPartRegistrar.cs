using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Registers the classes of chains, unless the application has already registered them.</summary>
/// <remarks>
/// It reads the service collection once. <c>TryAdd</c> would read all of it for each class, which takes long in an
/// application with thousands of handlers.
/// </remarks>
internal sealed class ChainPartRegistrar
{
    private readonly IServiceCollection _services;
    private readonly HashSet<Type> _registeredTypes = [];

    internal ChainPartRegistrar(IServiceCollection services)
    {
        _services = services;
        foreach (ServiceDescriptor descriptor in services)
        {
            if (!descriptor.IsKeyedService)
                _registeredTypes.Add(descriptor.ServiceType);
        }
    }

    internal void Add(ChainPart part)
    {
        if (_registeredTypes.Add(part.Type))
            _services.Add(new ServiceDescriptor(part.Type, part.Type, part.Lifetime));
    }
}
