using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga;

/// <summary>
/// Methods that register handlers and behaviors that the generated <c>AddCatga()</c> does not register. Call them
/// before or after it.
/// </summary>
public static class CatgaRegistrationExtensions
{
    /// <summary>
    /// Registers the handlers of a module and of the modules that it references. The generated <c>AddCatga()</c> calls
    /// this method.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="module">The module. Registering the same module twice has no effect.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddCatgaModule(this IServiceCollection services, CatgaModule module)
    {
        ArgumentNullException.ThrowIfNull(module);
        RouteCatalog.Of(services).Add(module);
        services.TryAdd(new ServiceDescriptor(
            typeof(IRequestRegistry), typeof(RequestRegistry), ServiceLifetime.Singleton));
        services.TryAddScoped<ReceivedMessage>();
        services.TryAdd(
            new ServiceDescriptor(typeof(RuntimeWarnings), typeof(RuntimeWarnings), ServiceLifetime.Singleton));
        return services;
    }

    /// <summary>
    /// Registers a handler that the generator cannot find, such as a generic class with specific type arguments.
    /// </summary>
    /// <remarks>
    /// This handler replaces a handler that the generator found for the same request. The behaviors of that handler
    /// still run. If you register several handlers for one request, the last one is used.
    /// </remarks>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <typeparam name="THandler">The type of the handler.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="lifetime">
    /// The service lifetime; null applies the rule that <see cref="LifetimeAttribute"/> describes.
    /// </param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddRequestHandler<TRequest, TResponse,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, ServiceLifetime? lifetime = null)
        where TRequest : IRequest<TResponse>
        where THandler : class, IRequestHandler<TRequest, TResponse>
    {
        RouteCatalog.Of(services).AddByHand(new RequestRoute<TRequest, TResponse>(
            MessageNames.Of(typeof(TRequest)), PartOf<THandler>(lifetime), []));
        return services;
    }

    /// <summary>
    /// Registers a stream handler that the generator cannot find, such as a generic class with specific type arguments.
    /// </summary>
    /// <remarks>This handler replaces a handler that the generator found for the same request.</remarks>
    /// <typeparam name="TRequest">The type of the stream request.</typeparam>
    /// <typeparam name="TItem">The type of the items.</typeparam>
    /// <typeparam name="THandler">The type of the handler.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="lifetime">
    /// The service lifetime; null applies the rule that <see cref="LifetimeAttribute"/> describes.
    /// </param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddStreamRequestHandler<TRequest, TItem,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, ServiceLifetime? lifetime = null)
        where TRequest : IStreamRequest<TItem>
        where THandler : class, IStreamRequestHandler<TRequest, TItem>
    {
        RouteCatalog.Of(services).AddByHand(new StreamRoute<TRequest, TItem>(
            MessageNames.Of(typeof(TRequest)), PartOf<THandler>(lifetime), []));
        return services;
    }

    /// <summary>Registers a notification handler that the generator cannot find.</summary>
    /// <typeparam name="TNotification">
    /// The type of the notification, one of its base classes, or an interface that it implements.
    /// </typeparam>
    /// <typeparam name="THandler">The type of the handler.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="order">Handlers with a lower order run earlier.</param>
    /// <param name="lifetime">
    /// The service lifetime; null applies the rule that <see cref="LifetimeAttribute"/> describes.
    /// </param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddNotificationHandler<TNotification,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services, int order = 0, ServiceLifetime? lifetime = null)
        where TNotification : INotification
        where THandler : class, INotificationHandler<TNotification>
    {
        RouteCatalog.Of(services).Add(new NotificationRoute<TNotification>(
            MessageNames.Of(typeof(TNotification)),
            [new NotificationSubscription<TNotification>(PartOf<THandler>(lifetime), order)]));
        return services;
    }

    /// <summary>Turns off one notification handler, for example in a test. The other handlers still run.</summary>
    /// <remarks>
    /// You can call this method before or after <c>AddCatga()</c> and <c>AddNotificationHandler</c>. It does not affect
    /// other notification types that the class handles.
    /// </remarks>
    /// <typeparam name="TNotification">The notification type in the handler's interface.</typeparam>
    /// <typeparam name="THandler">The type of the handler.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection RemoveNotificationHandler<TNotification, THandler>(
        this IServiceCollection services)
        where TNotification : INotification
        where THandler : class, INotificationHandler<TNotification>
    {
        RouteCatalog.Of(services).RemoveHandler(typeof(TNotification), typeof(THandler));
        return services;
    }

    /// <summary>
    /// Resolves handlers from the same service provider as the mediator, as MediatR does, even if that is the root.
    /// </summary>
    /// <remarks>
    /// By default, a mediator from the root provider creates a scope for each message. After this call, its messages
    /// share their scoped services, such as a <c>DbContext</c>, and the root provider keeps disposable services until
    /// the application stops. Use this method only to preserve the behavior of an existing application.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection ResolveHandlersInCallerScope(this IServiceCollection services)
    {
        RouteCatalog.Of(services).OpensScopes = false;
        return services;
    }

    /// <summary>
    /// Resolves each handler when its behaviors call it, as MediatR does, instead of before they run.
    /// </summary>
    /// <remarks>
    /// The handler's constructor then sees values that a behavior set in the scope, such as a tenant. Each retry gets a
    /// new transient handler. The chains are connected by delegates, which are slower than the generated code.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection ResolveHandlersLazily(this IServiceCollection services)
    {
        RouteCatalog.Of(services).HasLazyHandlers = true;
        return services;
    }

    /// <summary>
    /// Adds a behavior at run time to all requests or stream requests whose types satisfy its constraints.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Use it for a behavior that only some environments need, or that a library adds to the requests of the
    /// application. Otherwise, prefer <see cref="PipelineBehaviorAttribute"/>, because generated chains are faster. A
    /// behavior that the attribute has already added is not added again.
    /// </para>
    /// <para>This method does not support trimming and Native AOT.</para>
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="behaviorType">The behavior, such as <c>typeof(AuditBehavior&lt;,&gt;)</c>.</param>
    /// <param name="order">Behaviors with a lower order run first. See <see cref="BehaviorOrder"/>.</param>
    /// <param name="lifetime">
    /// The service lifetime; null applies the rule that <see cref="LifetimeAttribute"/> describes.
    /// </param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The type is not a class that implements a behavior interface.</exception>
    [RequiresDynamicCode(OpenBehavior.NeedsJit)]
    [RequiresUnreferencedCode(OpenBehavior.NeedsJit)]
    public static IServiceCollection AddPipelineBehavior(
        this IServiceCollection services,
        [DynamicallyAccessedMembers(
            DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.Interfaces)]
        Type behaviorType,
        int order = BehaviorOrder.Default,
        ServiceLifetime? lifetime = null)
    {
        ArgumentNullException.ThrowIfNull(behaviorType);
        if (!OpenBehavior.IsBehavior(behaviorType))
        {
            throw new ArgumentException(
                $"{behaviorType} is not a class that implements IPipelineBehavior or IStreamPipelineBehavior.",
                nameof(behaviorType));
        }

        RouteCatalog.Of(services).Add(new OpenBehavior(behaviorType, LifetimeOf(behaviorType, lifetime), order));
        return services;
    }

    /// <summary>Adds a behavior to the chain of one request at run time.</summary>
    /// <remarks>
    /// The order decides the position of the behavior among those that were declared at compile time. A behavior that
    /// is already in the chain is not added again.
    /// </remarks>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <typeparam name="TBehavior">
    /// The type of the behavior. Its type arguments must be the request and the response.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="order">Behaviors with a lower order run first. See <see cref="BehaviorOrder"/>.</param>
    /// <param name="lifetime">
    /// The service lifetime; null applies the rule that <see cref="LifetimeAttribute"/> describes.
    /// </param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddPipelineBehavior<TRequest, TResponse,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TBehavior>(
        this IServiceCollection services, int order = BehaviorOrder.Default, ServiceLifetime? lifetime = null)
        where TRequest : IRequest<TResponse>
        where TBehavior : class, IPipelineBehavior<TRequest, TResponse>
    {
        RouteCatalog.Of(services).Add(new RequestSpecificBehavior(typeof(TRequest), new BehaviorPart(
            typeof(TBehavior), LifetimeOf(typeof(TBehavior), lifetime), order, BehaviorSource.RunTime)));
        return services;
    }

    /// <summary>Adds a behavior to the chain of one stream request at run time.</summary>
    /// <remarks>
    /// The order decides the position of the behavior among those that were declared at compile time. A behavior that
    /// is already in the chain is not added again.
    /// </remarks>
    /// <typeparam name="TRequest">The type of the stream request.</typeparam>
    /// <typeparam name="TItem">The type of the items.</typeparam>
    /// <typeparam name="TBehavior">
    /// The type of the behavior. Its type arguments must be the request and the item.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="order">Behaviors with a lower order run first. See <see cref="BehaviorOrder"/>.</param>
    /// <param name="lifetime">
    /// The service lifetime; null applies the rule that <see cref="LifetimeAttribute"/> describes.
    /// </param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddStreamPipelineBehavior<TRequest, TItem,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TBehavior>(
        this IServiceCollection services, int order = BehaviorOrder.Default, ServiceLifetime? lifetime = null)
        where TRequest : IStreamRequest<TItem>
        where TBehavior : class, IStreamPipelineBehavior<TRequest, TItem>
    {
        RouteCatalog.Of(services).Add(new RequestSpecificBehavior(typeof(TRequest), new BehaviorPart(
            typeof(TBehavior), LifetimeOf(typeof(TBehavior), lifetime), order, BehaviorSource.RunTime)));
        return services;
    }

    /// <summary>Sets how notification handlers run.</summary>
    /// <typeparam name="TPublisher">The type of the publisher. It is registered as a singleton.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddNotificationPublisher<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TPublisher>(
        this IServiceCollection services)
        where TPublisher : class, INotificationPublisher =>
        services.Replace(ServiceDescriptor.Singleton<INotificationPublisher, TPublisher>());

    private static ChainPart PartOf<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(ServiceLifetime? lifetime) =>
        new(typeof(T), LifetimeOf(typeof(T), lifetime));

    private static ServiceLifetime LifetimeOf(
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] Type type,
        ServiceLifetime? lifetime) =>
        lifetime
        ?? type.GetCustomAttribute<LifetimeAttribute>()?.Lifetime
        ?? AttributeReader.Find<LifetimeAttribute>(type.Assembly)?.Lifetime
        ?? (Array.TrueForAll(type.GetConstructors(), constructor => constructor.GetParameters().Length == 0)
            ? ServiceLifetime.Singleton
            : ServiceLifetime.Scoped);
}
