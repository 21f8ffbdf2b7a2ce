using System.Runtime.CompilerServices;
using Catga.Benchmarks.Messages;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Benchmarks.Peers;

/// <summary>The Mediator package in a separate container, warmed up with mixed traffic.</summary>
internal static class MediatorPeer
{
    internal static Mediator.IMediator Start()
    {
        ServiceCollection services = new();
        services.AddMediator(static options =>
        {
            options.Assemblies = [typeof(MediatorPeer)];
            options.ServiceLifetime = ServiceLifetime.Singleton;
            options.GenerateTypesAsInternal = true;
        });
        for (int count = 0; count < 3; count++)
        {
            AddBehavior<PassThroughMessage, PassBehavior<PassThroughMessage>>(services);
            AddBehavior<AsyncBehaviorMessage, AwaitBehavior<AsyncBehaviorMessage>>(services);
            AddBehavior<YieldingPassThroughMessage, PassBehavior<YieldingPassThroughMessage>>(services);
            AddBehavior<YieldingAsyncBehaviorMessage, AwaitBehavior<YieldingAsyncBehaviorMessage>>(services);
        }

        Mediator.IMediator mediator = services.BuildServiceProvider().GetRequiredService<Mediator.IMediator>();
        Traffic.Run(
            MediatorTraffic.Messages, message => _ = mediator.Send(message).IsCompletedSuccessfully);
        return mediator;
    }

    private static void AddBehavior<TMessage, TBehavior>(IServiceCollection services)
        where TMessage : Mediator.IMessage
        where TBehavior : class, Mediator.IPipelineBehavior<TMessage, Response> =>
        services.AddSingleton<Mediator.IPipelineBehavior<TMessage, Response>, TBehavior>();
}

public sealed record PingMessage : Mediator.IRequest<Response>;

public sealed record PassThroughMessage : Mediator.IRequest<Response>;

public sealed record AsyncBehaviorMessage : Mediator.IRequest<Response>;

public sealed class ReadyHandler :
    Mediator.IRequestHandler<PingMessage, Response>,
    Mediator.IRequestHandler<PassThroughMessage, Response>,
    Mediator.IRequestHandler<AsyncBehaviorMessage, Response>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<Response> Handle(PingMessage request, CancellationToken cancellationToken) => new(Response.Ready);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<Response> Handle(PassThroughMessage request, CancellationToken cancellationToken) =>
        new(Response.Ready);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<Response> Handle(AsyncBehaviorMessage request, CancellationToken cancellationToken) =>
        new(Response.Ready);
}

public sealed record YieldingMessage : Mediator.IRequest<Response>;

public sealed record YieldingPassThroughMessage : Mediator.IRequest<Response>;

public sealed record YieldingAsyncBehaviorMessage : Mediator.IRequest<Response>;

public sealed class YieldingMessageHandler :
    Mediator.IRequestHandler<YieldingMessage, Response>,
    Mediator.IRequestHandler<YieldingPassThroughMessage, Response>,
    Mediator.IRequestHandler<YieldingAsyncBehaviorMessage, Response>
{
    public ValueTask<Response> Handle(YieldingMessage request, CancellationToken cancellationToken) => RespondAsync();

    public ValueTask<Response> Handle(YieldingPassThroughMessage request, CancellationToken cancellationToken) =>
        RespondAsync();

    public ValueTask<Response> Handle(YieldingAsyncBehaviorMessage request, CancellationToken cancellationToken) =>
        RespondAsync();

    private static async ValueTask<Response> RespondAsync()
    {
        await Task.Yield();
        return Response.Ready;
    }
}

public sealed class PassBehavior<TMessage> : Mediator.IPipelineBehavior<TMessage, Response>
    where TMessage : Mediator.IMessage
{
    public ValueTask<Response> Handle(
        TMessage message,
        Mediator.MessageHandlerDelegate<TMessage, Response> next,
        CancellationToken cancellationToken) =>
        next(message, cancellationToken);
}

public sealed class AwaitBehavior<TMessage> : Mediator.IPipelineBehavior<TMessage, Response>
    where TMessage : Mediator.IMessage
{
    public async ValueTask<Response> Handle(
        TMessage message,
        Mediator.MessageHandlerDelegate<TMessage, Response> next,
        CancellationToken cancellationToken) =>
        await next(message, cancellationToken);
}
