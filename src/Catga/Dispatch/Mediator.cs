using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Finds the chain for each message and passes the message to it.</summary>
/// <remarks>
/// The container creates a mediator for each class that needs one, which takes less time than to store and find one for
/// each scope. It uses the services of the scope of that class.
/// Calls that were bound at compile time go through <see cref="BoundCall"/> and need no lookup by type.
/// </remarks>
internal sealed class Mediator : IMediator
{
    private readonly MediatorRoot _root;
    private readonly IServiceProvider _services;
    private Chain[] _chains;

    /// <summary>The container calls this constructor, so it must be public.</summary>
    public Mediator(MediatorRoot root, IServiceProvider services)
    {
        _root = root;
        _services = services;
        _chains = root.IsRootProvider(services) ? ChainMap.Empty : ChainMap.Unused;
    }

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> SendAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return ((RequestChain<TResponse>)FindRequestChain(request.GetType()))
            .SendUntypedAsync(request, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        TRequest request, CancellationToken cancellationToken = default)
        where TRequest : IRequest<TResponse>
    {
        // A struct is never null. A null check would box it until the JIT has optimized this method.
        if (typeof(TRequest).IsValueType)
            return GetRequestChain<TRequest, TResponse>().SendAsync(request, cancellationToken);

        ArgumentNullException.ThrowIfNull(request);

        // Keep two return statements: with one conditional expression, the result would be copied through the stack.
        if (request.GetType() == typeof(TRequest))
            return GetRequestChain<TRequest, TResponse>().SendAsync(request, cancellationToken);
        return SendAsync((IRequest<TResponse>)request, cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<TItem> StreamAsync<TItem>(
        IStreamRequest<TItem> request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        return ((StreamChain<TItem>)FindRequestChain(request.GetType())).StreamUntyped(request, cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask PublishAsync<TNotification>(
        TNotification notification, CancellationToken cancellationToken = default)
        where TNotification : INotification
    {
        if (typeof(TNotification).IsValueType)
            return GetNotificationChain<TNotification>().PublishAsync(notification, cancellationToken);

        ArgumentNullException.ThrowIfNull(notification);
        return notification.GetType() == typeof(TNotification)
            ? GetNotificationChain<TNotification>().PublishAsync(notification, cancellationToken)
            : FindNotificationChain(notification.GetType()).PublishUntypedAsync(notification, cancellationToken);
    }

    /// <summary>Finds the chain of a request whose type is known at compile time.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal RequestChain<TRequest, TResponse> GetRequestChain<TRequest, TResponse>()
        where TRequest : IRequest<TResponse>
    {
        Chain[] chains = _chains;
        int slot = Slot<RequestChain<TRequest, TResponse>>.Number;
        Chain chain = chains[slot & (chains.Length - 1)];
        return chain.Slot == slot
            ? Unsafe.As<RequestChain<TRequest, TResponse>>(chain)
            : BindRequestChain<TRequest, TResponse>(slot);
    }

    /// <summary>Finds the chain of a stream request whose type is known at compile time.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal StreamChain<TRequest, TItem> GetStreamChain<TRequest, TItem>()
        where TRequest : IStreamRequest<TItem>
    {
        Chain[] chains = _chains;
        int slot = Slot<StreamChain<TRequest, TItem>>.Number;
        Chain chain = chains[slot & (chains.Length - 1)];
        return chain.Slot == slot ? Unsafe.As<StreamChain<TRequest, TItem>>(chain) : BindStreamChain<TRequest, TItem>();
    }

    /// <summary>Finds the chain of a notification type known at compile time. It may have no handlers.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal NotificationChain<TNotification> GetNotificationChain<TNotification>()
        where TNotification : INotification
    {
        Chain[] chains = _chains;
        int slot = Slot<NotificationChain<TNotification>>.Number;
        Chain chain = chains[slot & (chains.Length - 1)];
        return chain.Slot == slot
            ? Unsafe.As<NotificationChain<TNotification>>(chain)
            : BindNotificationChain<TNotification>();
    }

    internal Chain FindRequestChain(Type requestType) => ChainOf(_root.FindRequest(requestType));

    internal NotificationChain FindNotificationChain(Type notificationType) =>
        (NotificationChain)ChainOf(_root.FindNotification(notificationType));

    /// <summary>Finds a chain that belongs to no route, or creates it.</summary>
    internal TChain GetOrAdd<TChain>(Func<Mediator, TChain> create)
        where TChain : Chain
    {
        Chain[] chains = _chains;
        int slot = Slot<TChain>.Number;
        Chain chain = chains[slot & (chains.Length - 1)];
        return chain.Slot == slot ? Unsafe.As<TChain>(chain) : AddChain(slot, create(this));
    }

    private Chain ChainOf(BoundRoute route)
    {
        Chain[] chains = _chains;
        Chain chain = chains[route.Slot & (chains.Length - 1)];
        return chain.Slot == route.Slot ? chain : AddChain(route.Slot, CreateChain(route));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private RequestChain<TRequest, TResponse> BindRequestChain<TRequest, TResponse>(int slot)
        where TRequest : IRequest<TResponse>
    {
        Chain chain = FindRequestChain(typeof(TRequest));
        return chain.Slot == slot
            ? Unsafe.As<RequestChain<TRequest, TResponse>>(chain)
            : AddChain(slot, new DerivedRequestChain<TRequest, TResponse>((RequestChain<TResponse>)chain));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private StreamChain<TRequest, TItem> BindStreamChain<TRequest, TItem>()
        where TRequest : IStreamRequest<TItem> =>
        FindRequestChain(typeof(TRequest)) switch
        {
            StreamChain<TRequest, TItem> exact => exact,
            Chain inherited => AddChain(
                Slot<StreamChain<TRequest, TItem>>.Number,
                new DerivedStreamChain<TRequest, TItem>((StreamChain<TItem>)inherited)),
        };

    [MethodImpl(MethodImplOptions.NoInlining)]
    private NotificationChain<TNotification> BindNotificationChain<TNotification>()
        where TNotification : INotification =>
        ChainOf(_root.FindNotification<TNotification>()) switch
        {
            NotificationChain<TNotification> exact => exact,
            Chain untyped => AddChain(
                Slot<NotificationChain<TNotification>>.Number,
                new UntypedNotificationChain<TNotification>((NotificationChain)untyped)),
        };

    // Singleton chains belong to the container's own mediator, and all others use them from there. A mediator outside
    // any scope opens a scope for each message whose chain is scoped or transient.
    private Chain CreateChain(BoundRoute bound)
    {
        if (bound.Lifetime == ServiceLifetime.Singleton)
        {
            return ReferenceEquals(_root.Mediator, this)
                ? bound.Route.CreateChain(bound, _services)
                : _root.Mediator.ChainOf(bound);
        }

        if (_root.IsRootProvider(_services) && _root.OpensScopes)
            return bound.Route.CreateScopeOpeningChain(bound, _services.GetRequiredService<IServiceScopeFactory>());

        return bound.Lifetime == ServiceLifetime.Scoped
            ? bound.Route.CreateChain(bound, _services)
            : bound.Route.CreateTransientChain(bound, _services);
    }

    private TChain AddChain<TChain>(int slot, TChain chain)
        where TChain : Chain
    {
        chain.Slot = slot;
        _chains = ChainMap.Add(_chains, chain);
        return chain;
    }
}
