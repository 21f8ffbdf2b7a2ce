using System.Runtime.CompilerServices;
using Mediator;
using Microsoft.Extensions.DependencyInjection;

namespace ScopedMediator;

/// <summary>The Mediator package with scoped handlers.</summary>
public static class ScopedPeer
{
    /// <summary>Creates a container with a scoped handler for <see cref="ScopedMessage"/>.</summary>
    public static IServiceProvider Start() =>
        new ServiceCollection()
            .AddScoped<ScopedWork>()
            .AddMediator(static options =>
            {
                options.Namespace = "ScopedMediator.Generated";
                options.ServiceLifetime = ServiceLifetime.Scoped;
                options.GenerateTypesAsInternal = true;
            })
            .BuildServiceProvider();
}

public sealed record ScopedMessage : IRequest<object>;

public sealed class ScopedMessageHandler(ScopedWork work) : IRequestHandler<ScopedMessage, object>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<object> Handle(ScopedMessage request, CancellationToken cancellationToken) => new(work.Response);
}

/// <summary>Stands for a connection or a DbContext.</summary>
public sealed class ScopedWork
{
    private static readonly object Ready = new();

    public object Response { get; } = Ready;
}
