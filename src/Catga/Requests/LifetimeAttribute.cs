using Microsoft.Extensions.DependencyInjection;

namespace Catga;

/// <summary>Sets the service lifetime of a handler or a behavior, or of all of them in an assembly.</summary>
/// <remarks>
/// The attribute on a class takes precedence over that on its assembly. Without either, a class is a singleton if its
/// constructor has no parameters, and scoped otherwise. A chain of behaviors and a handler has the shortest lifetime of
/// its classes.
/// </remarks>
/// <param name="lifetime">The service lifetime.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
public sealed class LifetimeAttribute(ServiceLifetime lifetime) : Attribute
{
    /// <summary>The service lifetime.</summary>
    public ServiceLifetime Lifetime { get; } = lifetime;
}
