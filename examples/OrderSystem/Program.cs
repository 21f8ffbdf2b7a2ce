using Catga;
using Catga.AspNetCore;
using Catga.Cluster.DependencyInjection;
using OrderSystem.Carriers;
using OrderSystem.Hosting;
using OrderSystem.Http;
using OrderSystem.Orders;
using OrderSystem.Statistics;

static void AddServices(IServiceCollection services, NodeSettings node)
{
    // Each command is now validated, and runs on the leader, in one transaction with its events and its reply.
    // The same line serves one node and three. It calls WithReplicatedStore(), or WithDatabase() for another --engine.
    services.AddCatga().WithEngine(node);
    services.AddSingletonTasks<CarrierFeed>(keys: ["dhl", "dpd", "fedex", "gls", "ups", "usps"]);
}

static void MapRoutes(WebApplication app)
{
    // With the same Idempotency-Key, an order is placed once, whichever nodes get the request and its repeats.
    app.MapPost("/orders", async (
        OrderForm form, IdempotencyKey key, IMediator mediator, CancellationToken cancellationToken) =>
        (await mediator.SendAsync(form.ToCommand(key), cancellationToken))
            .ToHttpResult(order => TypedResults.Created($"/orders/{order.Id}", order)));

    // These routes only name their command or query. Its handler is in the folder Orders or Statistics.
    app.MapPost<PayOrder>("/orders/{orderId}/pay");
    app.MapPost<ShipOrder>("/orders/{orderId}/ship");
    app.MapPost<CancelOrder>("/orders/{orderId}/cancel");
    app.MapGet<GetOrder>("/orders/{orderId}");
    app.MapGet<ListOrders>("/orders");
    app.MapGet<GetStatistics>("/stats");

    // This handler has [ForwardToOwner], so it runs on the node that has the carrier's feed.
    app.MapGet<GetFeedStatus>("/carriers/{carrier}");

    // This handler has [LeaderOnly], so the other nodes reject the command.
    app.MapPost("/admin/purge", async (IMediator mediator, CancellationToken cancellationToken) =>
        (await mediator.SendAsync(new PurgeOrders(), cancellationToken))
            .ToHttpResult(purged => TypedResults.Ok(new { Purged = purged })));
}

// The host reads the command line, adds the live page and the routes for operators, and returns the exit code.
return await ShopHost.RunAsync(args, AddServices, MapRoutes);
