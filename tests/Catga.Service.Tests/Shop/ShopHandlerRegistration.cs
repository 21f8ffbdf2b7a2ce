using Catga.Dispatch;

namespace Catga.Service.Tests.Shop;

/// <summary>Registers the handlers of the shop, as the generated code does.</summary>
internal static class ShopHandlerRegistration
{
    internal static IServiceCollection AddShop(this IServiceCollection services) => services
        .AddCatgaModule(new Messages())
        .AddRequestHandler<PlaceOrder, Guid, PlaceOrderHandler>()
        .AddRequestHandler<Remind, Unit, CallLogHandler>()
        .AddRequestHandler<CloseDay, Unit, CloseDayHandler>()
        .AddNotificationHandler<OrderPlaced, CallLogHandler>();

    internal static IServiceCollection AddWork(this IServiceCollection services) => services
        .AddRequestHandler<Work, Unit, WorkHandler>()
        .AddNotificationHandler<OrderPlaced, CallLogHandler>();

    /// <summary>Does what <c>[Transactional]</c> and <c>[UsesOutbox]</c> do.</summary>
    internal static IServiceCollection AddWorkInTransaction(this IServiceCollection services) => services.AddWork()
        .AddPipelineBehavior<Work, Unit, TransactionalBehavior<Work, Unit>>(BehaviorOrder.Transaction)
        .AddPipelineBehavior<Work, Unit, OutboxBehavior<Work, Unit>>(BehaviorOrder.Outbox);

    internal static T Get<T>(this IServiceProvider services)
        where T : notnull => services.GetRequiredService<T>();

    private sealed class Messages : CatgaModule
    {
        public override Type[] EnqueuedMessages => [typeof(OrderPlaced)];

        public override Route[] CreateRoutes() => [];
    }
}
