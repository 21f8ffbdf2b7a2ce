using Microsoft.Extensions.DependencyInjection;

namespace Catga.Tests.Lifetimes;

/// <summary>Returns the handler itself, so that a test can compare instances.</summary>
internal sealed record AskSingleton : IRequest<object>;

internal sealed class AskSingletonHandler : IRequestHandler<AskSingleton, object>
{
    public ValueTask<CatgaResult<object>> HandleAsync(AskSingleton request, CancellationToken cancellationToken) =>
        new(this);
}

internal sealed record AskScoped : IRequest<object>;

internal sealed class AskScopedHandler(CallLog callLog) : IRequestHandler<AskScoped, object>
{
    public CallLog CallLog { get; } = callLog;

    public ValueTask<CatgaResult<object>> HandleAsync(AskScoped request, CancellationToken cancellationToken) =>
        new(this);
}

internal sealed record AskTransient : IRequest<object>;

[Lifetime(ServiceLifetime.Transient)]
internal sealed class AskTransientHandler : IRequestHandler<AskTransient, object>
{
    public ValueTask<CatgaResult<object>> HandleAsync(AskTransient request, CancellationToken cancellationToken) =>
        new(this);
}

/// <summary>Has a singleton as a constructor parameter and is marked as a singleton.</summary>
internal sealed record AskDeclaredSingleton : IRequest<object>;

[Lifetime(ServiceLifetime.Singleton)]
internal sealed class AskDeclaredSingletonHandler(CallLog callLog) : IRequestHandler<AskDeclaredSingleton, object>
{
    public CallLog CallLog { get; } = callLog;

    public ValueTask<CatgaResult<object>> HandleAsync(
        AskDeclaredSingleton request, CancellationToken cancellationToken) =>
        new(this);
}

/// <summary>Has no constructor parameters, but is marked as scoped.</summary>
internal sealed record AskDeclaredScoped : IRequest<object>;

[Lifetime(ServiceLifetime.Scoped)]
internal sealed class AskDeclaredScopedHandler : IRequestHandler<AskDeclaredScoped, object>
{
    public ValueTask<CatgaResult<object>> HandleAsync(AskDeclaredScoped request, CancellationToken cancellationToken) =>
        new(this);
}

/// <summary>A singleton handler with a scoped behavior. The response contains both instances.</summary>
internal sealed record AskMixed : IRequest<MixedParts>;

internal sealed record MixedParts(object Handler, object? Behavior);

internal sealed class ScopedAroundSingleton(CallLog callLog) : IPipelineBehavior<AskMixed, MixedParts>
{
    public CallLog CallLog { get; } = callLog;

    public async ValueTask<CatgaResult<MixedParts>> HandleAsync<TNext>(
        AskMixed request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<AskMixed, MixedParts>
    {
        CatgaResult<MixedParts> result = await next.InvokeAsync(request, cancellationToken);
        return result.Value with { Behavior = this };
    }
}

[PipelineBehavior(typeof(ScopedAroundSingleton))]
internal sealed class AskMixedHandler : IRequestHandler<AskMixed, MixedParts>
{
    public ValueTask<CatgaResult<MixedParts>> HandleAsync(AskMixed request, CancellationToken cancellationToken) =>
        new(new MixedParts(this, Behavior: null));
}

/// <summary>A scoped service that counts how often it is disposed.</summary>
internal sealed class Connection(CallLog callLog) : IAsyncDisposable
{
    public bool IsOpen { get; private set; } = true;

    public ValueTask DisposeAsync()
    {
        IsOpen = false;
        callLog.Note("disposed");
        return default;
    }
}

internal sealed record UseConnection(bool Fail = false) : IRequest<Connection>;

internal sealed class UseConnectionHandler(IServiceProvider services) : IRequestHandler<UseConnection, Connection>
{
    public async ValueTask<CatgaResult<Connection>> HandleAsync(
        UseConnection request, CancellationToken cancellationToken)
    {
        Connection connection = services.GetRequiredService<Connection>();
        await Task.Yield();
        if (request.Fail)
            throw new InvalidOperationException("the connection broke");
        Assert.True(connection.IsOpen);
        return connection;
    }
}

/// <summary>Sends another request from within a handler.</summary>
internal sealed record UseConnectionTwice : IRequest<(Connection Own, Connection Nested)>;

internal sealed class UseConnectionTwiceHandler(IMediator mediator, IServiceProvider services)
    : IRequestHandler<UseConnectionTwice, (Connection Own, Connection Nested)>
{
    public async ValueTask<CatgaResult<(Connection Own, Connection Nested)>> HandleAsync(
        UseConnectionTwice request, CancellationToken cancellationToken)
    {
        CatgaResult<Connection> nested = await mediator.SendAsync(new UseConnection(), cancellationToken);
        return (services.GetRequiredService<Connection>(), nested.Value);
    }
}
