using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>A behavior in the chain of one request.</summary>
/// <param name="type">The behavior's class. Its type arguments are the request and its response.</param>
/// <param name="lifetime">The service lifetime.</param>
/// <param name="order">Behaviors with a lower order run first and wrap the others.</param>
/// <param name="source">Where the behavior was declared.</param>
public sealed class BehaviorPart(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type type,
    ServiceLifetime lifetime,
    int order,
    BehaviorSource source) : ChainPart(type, lifetime)
{
    /// <summary>Behaviors with a lower order run first and wrap the others.</summary>
    public int Order { get; } = order;

    /// <summary>Where the behavior was declared.</summary>
    public BehaviorSource Source { get; } = source;

    /// <summary>Creates the behavior; null if the container does.</summary>
    internal Func<IServiceProvider, object>? Create { get; init; }

    internal object Resolve(IServiceProvider services) => Create?.Invoke(services) ?? services.GetRequiredService(Type);

    /// <summary>Whether the class is constructed from a generic type, such as <c>OutboxBehavior&lt;,&gt;</c>.</summary>
    internal bool Is(Type definition) => Type.IsGenericType && Type.GetGenericTypeDefinition() == definition;

    /// <summary>Does the same for a behavior of a package above this one, which is known by its full name.</summary>
    internal bool Is(string definition) => Type.IsGenericType && Type.GetGenericTypeDefinition().FullName == definition;

    /// <summary>Returns a scoped copy if the behavior needs the sender's services for a message; else null.</summary>
    internal BehaviorPart? FindScoped(Type message) =>
        Type.IsAssignableTo(typeof(IMayUseScope)) && Activator.CreateInstance(Type) is IMayUseScope behavior
        && behavior.NeedsScope(message)
            ? new(Type, ServiceLifetime.Scoped, Order, Source) { Create = behavior.CreateFor }
            : null;
}
