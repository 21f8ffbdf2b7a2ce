using System.Collections.Concurrent;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Testing;
using Catga.Store;
using Catga.Testing;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Owners;

/// <summary>Starts clusters whose nodes claim chargers, and run a meter for each site.</summary>
internal static class KeyOwnerTestCluster
{
    public static Task<TestCluster> StartAsync(int nodes = 3, Action<IServiceCollection>? configure = null) =>
        TestCluster.StartAsync(
            services =>
            {
                services.AddCatga().AddReplicatedStore().AddKeyClaims<Charger>()
                    .AddSingletonTasks<Meter>(["north", "south", "east"])
                    .AddRequestHandler<Unlock, string, UnlockHandler>().AddOwnerBehavior<Unlock>()
                    .AddRequestHandler<ReadMeter, string, ReadMeterHandler>().AddOwnerBehavior<ReadMeter>();
                configure?.Invoke(services);
            },
            nodes,
            TestContext.Current.CancellationToken);

    // Registered manually, because otherwise every cluster in this project would need key claims. The order system
    // covers the generated chain.
    public static IServiceCollection AddOwnerBehavior<TRequest>(this IServiceCollection services)
        where TRequest : IRequest<string> =>
        services.AddPipelineBehavior<TRequest, string, ForwardToOwnerBehavior<TRequest, string>>(BehaviorOrder.ForwardToOwner);

    public static Task<KeyClaim> ClaimAsync(this TestNode node, string key, Charger charger) =>
        node.Services.GetRequiredService<IKeyClaims<Charger>>().ClaimAsync(key, charger, TestContext.Current.CancellationToken);
}

/// <summary>The connection of a charger. A test decides what its handler does.</summary>
internal sealed class Charger(string name, Func<IMediator, CancellationToken, Task<CatgaResult<string>>>? onUnlock = null)
{
    public ConcurrentQueue<string?> Users { get; } = new();

    public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static async Task<CatgaResult<string>> CountAsync(IMediator mediator) =>
        (await mediator.SendAsync(new CountQuote(Guid.NewGuid()), CancellationToken.None)).TryGetValue(out int count, out CatgaError? error)
            ? $"{count}"
            : error;

    public Task<CatgaResult<string>> UnlockAsync(string? user, IMediator mediator, CancellationToken cancellationToken)
    {
        Users.Enqueue(user);
        Reached.TrySetResult();
        return onUnlock?.Invoke(mediator, cancellationToken) ?? Task.FromResult(CatgaResult.Success(name));
    }
}

internal sealed record Unlock(string? ChargerId, Guid MessageId = default) : ICommand<string>, IIdentified;

[NotRegistered]
[ForwardToOwner<Charger>(nameof(Unlock.ChargerId))]
internal sealed class UnlockHandler(IOwnedKey<Charger> charger, IHttpContextAccessor http, IMediator mediator)
    : IRequestHandler<Unlock, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Unlock request, CancellationToken cancellationToken) =>
        new(charger.State.UnlockAsync(http.HttpContext?.User.Identity?.Name, mediator, cancellationToken));
}

internal sealed class Meter(IClusterCoordinator cluster) : IKeyedTask
{
    public string? Place { get; private set; }

    public Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
    {
        Place = $"{key} on {cluster.NodeId}";
        return new TaskCompletionSource().Task.WaitAsync(cancellationToken);
    }
}

internal sealed record ReadMeter(string Site) : IQuery<string>;

[NotRegistered]
[ForwardToOwner<Meter>(nameof(ReadMeter.Site))]
internal sealed class ReadMeterHandler(IOwnedKey<Meter> meter) : IRequestHandler<ReadMeter, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(ReadMeter request, CancellationToken cancellationToken) =>
        new(meter.State.Place!);
}
