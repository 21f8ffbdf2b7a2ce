using Catga.Cluster;
using Catga.Dispatch;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>The commands for owners. Each returns the fencing token under which it has taken effect.</summary>
internal static class KeyOwnerCommands
{
    internal static IServiceCollection AddOwnerCommands(this IServiceCollection services) => services
        .Add<WriteFeed, FeedHandler>(isTransactional: true)
        .Add<PingFeed, FeedHandler>(isTransactional: false)
        .Add<WriteDevice, DeviceHandler>(isTransactional: true)
        .Add<PingDevice, DeviceHandler>(isTransactional: false)
        .Add<WriteFeedLater, FeedHandler>(isTransactional: true)
        .Add<PingFeedLater, FeedHandler>(isTransactional: false)
        .Add<WriteDeviceLater, DeviceHandler>(isTransactional: true)
        .Add<PingDeviceLater, DeviceHandler>(isTransactional: false);

    internal static ICommand<long> Create(Order order) => (Feed.Keys.Contains(order.Key), order.IsWrite) switch
    {
        (true, true) => new WriteFeed(order.Key, order.Id),
        (true, false) => new PingFeed(order.Key, order.Id),
        (false, true) => new WriteDevice(order.Key, order.Id),
        (false, false) => new PingDevice(order.Key, order.Id),
    };

    /// <summary>Creates a command without an ID, so that only its run can identify it.</summary>
    internal static ICommand<long> CreateQueued(Order order) => (Feed.Keys.Contains(order.Key), order.IsWrite) switch
    {
        (true, true) => new WriteFeedLater(order.Key),
        (true, false) => new PingFeedLater(order.Key),
        (false, true) => new WriteDeviceLater(order.Key),
        (false, false) => new PingDeviceLater(order.Key),
    };

    // The route is the one that the generator writes for the attributes.
    private static IServiceCollection Add<TCommand, THandler>(this IServiceCollection services, bool isTransactional)
        where TCommand : ICommand<long>
    {
        BehaviorPart forward = new(
            typeof(ForwardToOwnerBehavior<TCommand, long>), ServiceLifetime.Singleton, BehaviorOrder.ForwardToOwner, BehaviorSource.Handler);
        BehaviorPart transaction = new(
            typeof(TransactionalBehavior<TCommand, long>), ServiceLifetime.Singleton, BehaviorOrder.Transaction, BehaviorSource.Handler);
        BehaviorPart[] watch = typeof(TCommand).IsAssignableTo(typeof(IIdentified))
            ? []
            : [new(
                typeof(AttemptRecorder<TCommand>), ServiceLifetime.Singleton, BehaviorOrder.Validation, BehaviorSource.Handler)];
        RouteCatalog.Of(services).Add(new RequestRoute<TCommand, long>(
            typeof(TCommand).Name,
            new(typeof(THandler), ServiceLifetime.Singleton),
            isTransactional ? [.. watch, forward, transaction] : [.. watch, forward]));
        return services;
    }
}

/// <summary>An operation that a client requests. The client can send the same order several times.</summary>
/// <param name="Key">The key of the command.</param>
/// <param name="Id">The ID of the command.</param>
/// <param name="IsWrite">Whether the handler has a transaction.</param>
internal sealed record Order(string Key, Guid Id, bool IsWrite);

internal sealed record WriteFeed(string Key, Guid MessageId) : ICommand<long>, IIdentified;

internal sealed record PingFeed(string Key, Guid MessageId) : ICommand<long>, IIdentified;

internal sealed record WriteDevice(string Key, Guid MessageId) : ICommand<long>, IIdentified;

internal sealed record PingDevice(string Key, Guid MessageId) : ICommand<long>, IIdentified;

internal sealed record WriteFeedLater(string Key) : ICommand<long>;

internal sealed record PingFeedLater(string Key) : ICommand<long>;

internal sealed record WriteDeviceLater(string Key) : ICommand<long>;

internal sealed record PingDeviceLater(string Key) : ICommand<long>;

[NotRegistered]
[Background(MaxAttempts = QueuedRunInvariantChecker.Attempts, FirstPauseSeconds = 1, LongestPauseSeconds = 3)]
[ForwardToOwner<Feed>(nameof(WriteFeed.Key))]
internal sealed class FeedHandler(IOwnedKey<Feed> owned, KeyOwnerScenario scenario, CommandScope commands)
    : OwnerHandler<Feed>(owned, scenario, commands), IRequestHandler<WriteFeed, long>, IRequestHandler<PingFeed, long>,
        IRequestHandler<WriteFeedLater, long>, IRequestHandler<PingFeedLater, long>
{
    public ValueTask<CatgaResult<long>> HandleAsync(WriteFeed request, CancellationToken cancellationToken) => WorkAsync(cancellationToken);

    public ValueTask<CatgaResult<long>> HandleAsync(PingFeed request, CancellationToken cancellationToken) => PingAsync(cancellationToken);

    public ValueTask<CatgaResult<long>> HandleAsync(WriteFeedLater request, CancellationToken cancellationToken) =>
        WorkAsync(cancellationToken);

    public ValueTask<CatgaResult<long>> HandleAsync(PingFeedLater request, CancellationToken cancellationToken) =>
        PingAsync(cancellationToken);
}

[NotRegistered]
[Background(MaxAttempts = QueuedRunInvariantChecker.Attempts, FirstPauseSeconds = 1, LongestPauseSeconds = 3)]
[ForwardToOwner<Connection>(nameof(WriteDevice.Key))]
internal sealed class DeviceHandler(IOwnedKey<Connection> owned, KeyOwnerScenario scenario, CommandScope commands)
    : OwnerHandler<Connection>(owned, scenario, commands), IRequestHandler<WriteDevice, long>, IRequestHandler<PingDevice, long>,
        IRequestHandler<WriteDeviceLater, long>, IRequestHandler<PingDeviceLater, long>
{
    public ValueTask<CatgaResult<long>> HandleAsync(WriteDevice request, CancellationToken cancellationToken) => WorkAsync(cancellationToken);

    public ValueTask<CatgaResult<long>> HandleAsync(PingDevice request, CancellationToken cancellationToken) => PingAsync(cancellationToken);

    public ValueTask<CatgaResult<long>> HandleAsync(WriteDeviceLater request, CancellationToken cancellationToken) =>
        WorkAsync(cancellationToken);

    public ValueTask<CatgaResult<long>> HandleAsync(PingDeviceLater request, CancellationToken cancellationToken) =>
        PingAsync(cancellationToken);
}

/// <summary>Works for a while, and often ignores its token.</summary>
internal abstract class OwnerHandler<TOwner>(IOwnedKey<TOwner> owned, KeyOwnerScenario scenario, CommandScope commands)
    where TOwner : KeyOwnerState
{
    protected ValueTask<CatgaResult<long>> PingAsync(CancellationToken cancellationToken)
    {
        scenario.Ledger.Admit(commands.Running!, owned.State.Node);
        scenario.Ledger.TakeEffect(scenario.Ledger.FindSend(commands), owned.State);
        return WorkAsync(cancellationToken);
    }

    protected async ValueTask<CatgaResult<long>> WorkAsync(CancellationToken cancellationToken)
    {
        SimulationContext world = scenario.World;
        Send send = scenario.Ledger.FindSend(commands);
        send.HasStarted = true;
        await owned.State.Node.Clock.PassAsync(
            world.UpTo(scenario.HasFaults ? world.Choose(0.01, 0.01, 0.5, 8) : 0.01),
            world.Chance(0.5) ? cancellationToken : CancellationToken.None);
        if (send.Failures-- <= 0)
            return owned.FencingToken.Value;

        return world.Chance(0.5) ? CatgaError.Conflict("The owner is busy.") : throw new SimulatedHandlerException();
    }
}
