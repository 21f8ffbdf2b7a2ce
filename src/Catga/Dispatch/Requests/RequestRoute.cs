using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Connects a request to the chain of its behaviors and its handler.</summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="messageName">The name that identifies the request outside this process.</param>
/// <param name="handler">The class of the handler.</param>
/// <param name="behaviors">The behaviors that are known at compile time, in the order in which they run.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public class RequestRoute<TRequest, TResponse>(
    string messageName, ChainPart handler, BehaviorPart[] behaviors)
    : HandlerRoute(typeof(TRequest), messageName, handler, behaviors)
    where TRequest : IRequest<TResponse>
{
    /// <summary>Creates a route to a handler for which the generator found no behaviors.</summary>
    /// <param name="messageName">The name that identifies the request outside this process.</param>
    /// <param name="handler">The class of the handler.</param>
    /// <param name="lifetime">The service lifetime of the handler.</param>
    public RequestRoute(
        string messageName,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type handler,
        ServiceLifetime lifetime)
        : this(messageName, new ChainPart(handler, lifetime), [])
    {
    }

    internal override int Slot => Slot<RequestChain<TRequest, TResponse>>.Number;

    internal override Type HandlerService => typeof(IRequestHandler<TRequest, TResponse>);

    internal override Type BehaviorInterface => typeof(IPipelineBehavior<TRequest, TResponse>);

    internal override bool IsCommand => !typeof(TRequest).IsAssignableTo(typeof(IQuery<TResponse>));

    internal override void Accept(IRequestRouteVisitor visitor) => visitor.Visit<TRequest, TResponse>(MessageName);

    /// <summary>
    /// Creates the chain that the generator wrote. Generated routes with behaviors override this method.
    /// </summary>
    /// <param name="services">Provides the handler and the behaviors.</param>
    /// <returns>The chain, or null when none was generated.</returns>
    protected virtual RequestChain<TRequest, TResponse>? CreateGeneratedChain(IServiceProvider services) => null;

    private protected override Chain? CreateCompiledChain(IServiceProvider services) => CreateGeneratedChain(services);

    private protected override Chain CreatePlainChain(object handler) =>
        new PlainRequestChain<TRequest, TResponse>((IRequestHandler<TRequest, TResponse>)handler);

    private protected override object CreateLazyHandler(BoundRoute bound, IServiceProvider services) =>
        new LazyHandler<TRequest, TResponse>(this, bound, services);

    private protected override Chain LinkChain(object handler, object[] behaviors) =>
        new LinkedRequestChain<TRequest, TResponse>(
            (IRequestHandler<TRequest, TResponse>)handler, behaviors.Cast<IPipelineBehavior<TRequest, TResponse>>());

    internal override Chain CreateScopeOpeningChain(BoundRoute bound, IServiceScopeFactory scopes) =>
        new ScopeOpeningRequestChain<TRequest, TResponse>(this, bound, scopes);

    internal override Chain CreateTransientChain(BoundRoute bound, IServiceProvider services) =>
        new TransientRequestChain<TRequest, TResponse>(this, bound, services);
}
