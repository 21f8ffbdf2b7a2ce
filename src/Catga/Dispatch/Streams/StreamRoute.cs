using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Connects a stream request to the chain of its behaviors and its handler.</summary>
/// <typeparam name="TRequest">The type of the stream request.</typeparam>
/// <typeparam name="TItem">The type of the items.</typeparam>
/// <param name="messageName">The name that identifies the request outside this process.</param>
/// <param name="handler">The class of the handler.</param>
/// <param name="behaviors">The behaviors that are known at compile time, in the order in which they run.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public class StreamRoute<TRequest, TItem>(string messageName, ChainPart handler, BehaviorPart[] behaviors)
    : HandlerRoute(typeof(TRequest), messageName, handler, behaviors)
    where TRequest : IStreamRequest<TItem>
{
    /// <summary>Creates a route to a handler for which the generator found no behaviors.</summary>
    /// <param name="messageName">The name that identifies the request outside this process.</param>
    /// <param name="handler">The class of the handler.</param>
    /// <param name="lifetime">The service lifetime of the handler.</param>
    public StreamRoute(
        string messageName,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type handler,
        ServiceLifetime lifetime)
        : this(messageName, new ChainPart(handler, lifetime), [])
    {
    }

    internal override int Slot => Slot<StreamChain<TRequest, TItem>>.Number;

    internal override Type HandlerService => typeof(IStreamRequestHandler<TRequest, TItem>);

    internal override Type BehaviorInterface => typeof(IStreamPipelineBehavior<TRequest, TItem>);

    /// <summary>
    /// Creates the chain that the generator wrote. Generated routes with behaviors override this method.
    /// </summary>
    /// <param name="services">Provides the handler and the behaviors.</param>
    /// <returns>The chain, or null when none was generated.</returns>
    protected virtual StreamChain<TRequest, TItem>? CreateGeneratedChain(IServiceProvider services) => null;

    private protected override Chain? CreateCompiledChain(IServiceProvider services) => CreateGeneratedChain(services);

    private protected override Chain CreatePlainChain(object handler) =>
        new PlainStreamChain<TRequest, TItem>((IStreamRequestHandler<TRequest, TItem>)handler);

    private protected override object CreateLazyHandler(BoundRoute bound, IServiceProvider services) =>
        new LazyStreamHandler<TRequest, TItem>(this, bound, services);

    private protected override Chain LinkChain(object handler, object[] behaviors) =>
        new LinkedStreamChain<TRequest, TItem>(
            (IStreamRequestHandler<TRequest, TItem>)handler,
            behaviors.Cast<IStreamPipelineBehavior<TRequest, TItem>>());

    internal override Chain CreateScopeOpeningChain(BoundRoute bound, IServiceScopeFactory scopes) =>
        new ScopeOpeningStreamChain<TRequest, TItem>(this, bound, scopes);

    internal override Chain CreateTransientChain(BoundRoute bound, IServiceProvider services) =>
        new TransientStreamChain<TRequest, TItem>(this, bound, services);
}
