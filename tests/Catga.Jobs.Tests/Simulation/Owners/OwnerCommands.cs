using Catga.Cluster;
using Catga.Dispatch;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>The commands for owners. Each returns the fencing token under which it has taken effect.</summary>
internal static class OwnerCommands
{
    internal static IServiceCollection AddOwnerCommands(this IServiceCollection services) => services
        .Add<WriteFeed, FeedHandler>(isTransactional: true)
        .Add<PingFeed, FeedHandler>(isTransactional: false)
        .Add<WriteDevice, DeviceHandler>(isTransactional: true)
        .Add<PingDevice, DeviceHandler>(isTransactional: false);

    internal static ICommand<long> Create(Order order) => (Feed.Keys.Contains(order.Key), order.IsWrite) switch
    {
        (true, true) => new WriteFeed(order.Key, order.Id),
        (true, false) => new PingFeed(order.Key, order.Id),
        (false, true) => new WriteDevice(order.Key, order.Id),
        (false, false) => new PingDevice(order.Key, order.Id),
    };

    // The route is the one that the generator writes for the attributes.
    private static IServiceCollection Add<TCommand, THandler>(this IServiceCollection services, bool isTransactional)
        where TCommand : ICommand<long>
    {
        BehaviorPart forward = new(
            typeof(ForwardToOwnerBehavior<TCommand, long>), ServiceLifetime.Singleton, BehaviorOrder.ForwardToOwner, BehaviorSource.Handler);
        BehaviorPart transaction = new(
            typeof(TransactionalBehavior<TCommand, long>), ServiceLifetime.Singleton, BehaviorOrder.Transaction, BehaviorSource.Handler);
        RouteCatalog.Of(services).Add(new RequestRoute<TCommand, long>(
            typeof(TCommand).Name,
            new(typeof(THandler), ServiceLifetime.Singleton),
            isTransactional ? [forward, transaction] : [forward]));
        return services;
    }
}

/// <summary>What a client wants to have done. It can send an order several times.</summary>
/// <param name="Key">The key of the command.</param>
/// <param name="Id">The ID of the command.</param>
/// <param name="IsWrite">Whether the handler has a transaction.</param>
internal sealed record Order(string Key, Guid Id, bool IsWrite);

internal sealed record WriteFeed(string Key, Guid MessageId) : ICommand<long>, IIdentified;

internal sealed record PingFeed(string Key, Guid MessageId) : ICommand<long>, IIdentified;

internal sealed record WriteDevice(string Key, Guid MessageId) : ICommand<long>, IIdentified;

internal sealed record PingDevice(string Key, Guid MessageId) : ICommand<long>, IIdentified;

[NotRegistered]
[ForwardToOwner<Feed>(nameof(WriteFeed.Key))]
internal sealed class FeedHandler(IOwnedKey<Feed> owned, OwnerScenario scenario, CommandScope commands)
    : OwnerHandler<Feed>(owned, scenario, commands), IRequestHandler<WriteFeed, long>, IRequestHandler<PingFeed, long>
{
    public ValueTask<CatgaResult<long>> HandleAsync(WriteFeed request, CancellationToken cancellationToken) => WorkAsync(cancellationToken);

    public ValueTask<CatgaResult<long>> HandleAsync(PingFeed request, CancellationToken cancellationToken) => PingAsync(cancellationToken);
}

[NotRegistered]
[ForwardToOwner<Connection>(nameof(WriteDevice.Key))]
internal sealed class DeviceHandler(IOwnedKey<Connection> owned, OwnerScenario scenario, CommandScope commands)
    : OwnerHandler<Connection>(owned, scenario, commands), IRequestHandler<WriteDevice, long>, IRequestHandler<PingDevice, long>
{
    public ValueTask<CatgaResult<long>> HandleAsync(WriteDevice request, CancellationToken cancellationToken) => WorkAsync(cancellationToken);

    public ValueTask<CatgaResult<long>> HandleAsync(PingDevice request, CancellationToken cancellationToken) => PingAsync(cancellationToken);
}

/// <summary>Works for a while, and often ignores its token.</summary>
internal abstract class OwnerHandler<TOwner>(IOwnedKey<TOwner> owned, OwnerScenario scenario, CommandScope commands)
    where TOwner : Owner
{
    protected ValueTask<CatgaResult<long>> PingAsync(CancellationToken cancellationToken)
    {
        scenario.Ledger.Admit(commands.Running!, owned.State.Node);
        scenario.Ledger.TakeEffect(scenario.Ledger.FindSend(commands), owned.State);
        return WorkAsync(cancellationToken);
    }

    protected async ValueTask<CatgaResult<long>> WorkAsync(CancellationToken cancellationToken)
    {
        World world = scenario.World;
        scenario.Ledger.FindSend(commands).HasStarted = true;
        await owned.State.Node.Clock.PassAsync(
            world.UpTo(scenario.HasFaults ? world.Choose(0.01, 0.01, 0.5, 8) : 0.01),
            world.Chance(0.5) ? cancellationToken : CancellationToken.None);
        return owned.FencingToken.Value;
    }
}
