using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Connects a request or stream request to the chain of its behaviors and its one handler.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class HandlerRoute : Route
{
    private protected HandlerRoute(Type messageType, string messageName, ChainPart handler, BehaviorPart[] behaviors)
        : base(messageType, messageName)
    {
        Handler = handler;
        Behaviors = behaviors;
    }

    /// <summary>The handler's class.</summary>
    public ChainPart Handler { get; }

    /// <summary>The behaviors that are known at compile time, in the order in which they run.</summary>
    internal BehaviorPart[] Behaviors { get; }

    /// <summary>The interface that the behaviors of this request implement.</summary>
    internal abstract Type BehaviorInterface { get; }

    internal bool IsStream => BehaviorInterface.GetGenericTypeDefinition() != typeof(IPipelineBehavior<,>);

    /// <summary>Whether the request can change something, because it is neither a query nor a stream.</summary>
    internal virtual bool IsCommand => false;

    internal sealed override void Register(ChainPartRegistrar parts)
    {
        parts.Add(Handler);
        foreach (BehaviorPart behavior in Behaviors)
            parts.Add(behavior);
    }

    internal sealed override Chain CreateChain(BoundRoute bound, IServiceProvider services)
    {
        Chain chain = CreateUnobservedChain(bound, services);
        return bound.Observer?.Observe(chain) ?? chain;
    }

    private Chain CreateUnobservedChain(BoundRoute bound, IServiceProvider services)
    {
        BehaviorPart[] parts = bound.Behaviors;
        if (parts.Length > 0 && !bound.IsChanged && CreateCompiledChain(services) is { } compiled)
            return compiled;

        if (parts.Length == 0)
            return CreatePlainChain(HandlerOf(bound, services));

        object handler = bound.IsLazy ? CreateLazyHandler(bound, services) : HandlerOf(bound, services);
        object[] behaviors = new object[parts.Length];
        for (int index = 0; index < parts.Length; index++)
            behaviors[index] = parts[index].Resolve(services);
        return LinkChain(handler, behaviors);
    }

    /// <summary>Creates the chain that the generator wrote. Returns null when the generator wrote none.</summary>
    private protected abstract Chain? CreateCompiledChain(IServiceProvider services);

    /// <summary>Creates the chain of a handler without behaviors.</summary>
    private protected abstract Chain CreatePlainChain(object handler);

    /// <summary>Creates a chain in which delegates connect the behaviors and the handler.</summary>
    private protected abstract Chain LinkChain(object handler, object[] behaviors);

    /// <summary>Creates a proxy that resolves the handler when the behaviors call it.</summary>
    private protected abstract object CreateLazyHandler(BoundRoute bound, IServiceProvider services);

    // GetRequiredService is slower than GetService, so it is called only for its error about a missing handler.
    internal object HandlerOf(BoundRoute bound, IServiceProvider services) =>
        (bound.ReplacementHandler is { } replacement ? services.GetService(replacement) : null)
        ?? services.GetService(Handler.Type)
        ?? services.GetRequiredService(Handler.Type);
}
