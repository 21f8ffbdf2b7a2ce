using System.Runtime.CompilerServices;
using Catga.Benchmarks.Messages;
using MediatR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Benchmarks.Peers;

/// <summary>
/// MediatR in a container of its own, after the same traffic. Mediator, handlers and behaviors are singletons.
/// </summary>
/// <remarks>
/// To add a library, add a file like this and one line in each scenario. Its messages wrap Catga's, so that those stay
/// unchanged.
/// </remarks>
internal static class MediatRPeer
{
    /// <summary>
    /// Creates the container with the scenarios' messages and the given number of generated messages.
    /// </summary>
    internal static IServiceProvider Start(int manyMessages = 10)
    {
        ServiceCollection services = new();
        AddHandlers(services);
        foreach (Catga.IRequest<Response> message in ManyMessages.All.Take(manyMessages))
            AddHandler(services, message.GetType());

        services.AddMediatR(configuration =>
        {
            configuration.Lifetime = ServiceLifetime.Singleton;
            configuration.TypeEvaluator = _ => false;
            configuration.RegisterServicesFromAssemblyContaining(typeof(MediatRPeer));
        });
        services.Replace(ServiceDescriptor.Scoped<MediatR.ISender>(
            provider => provider.GetRequiredService<ScopedMediator>()));
        services.AddScoped<ScopedMediator>();

        ServiceProvider provider = services.BuildServiceProvider();
        MediatR.IMediator mediator = provider.GetRequiredService<MediatR.IMediator>();
        Traffic.Run(Envelopes(manyMessages), message => mediator.Send(message).GetAwaiter().GetResult());
        return provider;
    }

    internal static MediatR.IMediator Mediator(int manyMessages = 10) =>
        Start(manyMessages).GetRequiredService<MediatR.IMediator>();

    /// <summary>The generated messages, wrapped as MediatR requests.</summary>
    internal static MediatR.IRequest<Response>[] Envelopes(int manyMessages) =>
    [
        .. ManyMessages.All.Take(manyMessages).Select(message =>
            (MediatR.IRequest<Response>)Activator.CreateInstance(
                typeof(MediatRRequest<>).MakeGenericType(message.GetType()))!),
    ];

    private static void AddHandlers(IServiceCollection services)
    {
        foreach (Type message in (Type[])
        [
            typeof(Ping), typeof(InlinedRequest), typeof(AsyncRequest), typeof(PassThroughRequest),
            typeof(AsyncBehaviorRequest),
        ])
            AddHandler(services, message);
        foreach (Type message in
            (Type[])[typeof(YieldingRequest), typeof(YieldingPassThroughRequest), typeof(YieldingAsyncBehaviorRequest)])
            AddHandler(services, message, typeof(YieldingHandler<>));
        foreach (Type message in (Type[])[typeof(PassThroughRequest), typeof(YieldingPassThroughRequest)])
            AddBehaviors(services, message, typeof(PassBehavior<>), 3);
        foreach (Type message in (Type[])[typeof(AsyncBehaviorRequest), typeof(YieldingAsyncBehaviorRequest)])
            AddBehaviors(services, message, typeof(AwaitBehavior<>), 3);

        services.AddScoped<UnitOfWork>();
        services.AddScoped<
            MediatR.IRequestHandler<MediatRRequest<ScopedRequest>, Response>, ScopedMediatRRequestHandler>();
        services.AddSingleton<MediatR.IStreamRequestHandler<MediatRStreamRequest, int>, MediatRStreamRequestHandler>();
        services.AddSingleton<
            MediatR.INotificationHandler<MediatRNotification<OneHandlerNotification>>,
            EmptyNotificationHandler<OneHandlerNotification>>();
        for (int count = 0; count < 4; count++)
            services.AddSingleton<
                MediatR.INotificationHandler<MediatRNotification<FourHandlerNotification>>,
                EmptyNotificationHandler<FourHandlerNotification>>();
    }

    private static void AddHandler(IServiceCollection services, Type message, Type? handler = null) =>
        services.AddSingleton(
            typeof(MediatR.IRequestHandler<,>)
                .MakeGenericType(typeof(MediatRRequest<>).MakeGenericType(message), typeof(Response)),
            (handler ?? typeof(MediatRRequestHandler<>)).MakeGenericType(message));

    private static void AddBehaviors(IServiceCollection services, Type message, Type behavior, int count)
    {
        for (int index = 0; index < count; index++)
        {
            services.AddSingleton(
                typeof(MediatR.IPipelineBehavior<,>).MakeGenericType(
                    typeof(MediatRRequest<>).MakeGenericType(message), typeof(Response)),
                behavior.MakeGenericType(message));
        }
    }

    /// <summary>A mediator for each scope, which resolves that scope's handlers.</summary>
    private sealed class ScopedMediator(IServiceProvider services) : MediatR.Mediator(services);

    private sealed class MediatRRequestHandler<TMessage> : MediatR.IRequestHandler<MediatRRequest<TMessage>, Response>
    {
        private readonly Task<Response> _ready = Task.FromResult(Response.Ready);

        [MethodImpl(MethodImplOptions.NoInlining)]
        public Task<Response> Handle(MediatRRequest<TMessage> request, CancellationToken cancellationToken) => _ready;
    }

    private sealed class YieldingHandler<TMessage> : MediatR.IRequestHandler<MediatRRequest<TMessage>, Response>
    {
        public async Task<Response> Handle(MediatRRequest<TMessage> request, CancellationToken cancellationToken)
        {
            await Task.Yield();
            return Response.Ready;
        }
    }

    private sealed class ScopedMediatRRequestHandler(UnitOfWork work)
        : MediatR.IRequestHandler<MediatRRequest<ScopedRequest>, Response>
    {
        private readonly Task<Response> _ready = Task.FromResult(work.Response);

        [MethodImpl(MethodImplOptions.NoInlining)]
        public Task<Response> Handle(MediatRRequest<ScopedRequest> request, CancellationToken cancellationToken) =>
            _ready;
    }

    private sealed class PassBehavior<TMessage> : MediatR.IPipelineBehavior<MediatRRequest<TMessage>, Response>
    {
        public Task<Response> Handle(
            MediatRRequest<TMessage> request,
            RequestHandlerDelegate<Response> next,
            CancellationToken cancellationToken) =>
            next(cancellationToken);
    }

    private sealed class AwaitBehavior<TMessage> : MediatR.IPipelineBehavior<MediatRRequest<TMessage>, Response>
    {
        public async Task<Response> Handle(
            MediatRRequest<TMessage> request,
            RequestHandlerDelegate<Response> next,
            CancellationToken cancellationToken) =>
            await next(cancellationToken);
    }

    private sealed class EmptyNotificationHandler<TMessage>
        : MediatR.INotificationHandler<MediatRNotification<TMessage>>
    {
        [MethodImpl(MethodImplOptions.NoInlining)]
        public Task Handle(MediatRNotification<TMessage> notification, CancellationToken cancellationToken) =>
            Task.CompletedTask;
    }

    private sealed class MediatRStreamRequestHandler : MediatR.IStreamRequestHandler<MediatRStreamRequest, int>
    {
        private readonly NumberStreamRequestHandler _handler = new();

        public IAsyncEnumerable<int> Handle(MediatRStreamRequest request, CancellationToken cancellationToken) =>
            _handler.HandleAsync(new NumberStreamRequest(request.Count), cancellationToken);
    }

    internal sealed record MediatRRequest<TMessage> : MediatR.IRequest<Response>;

    internal sealed record MediatRNotification<TMessage> : MediatR.INotification;

    internal sealed record MediatRStreamRequest(int Count) : MediatR.IStreamRequest<int>;
}
