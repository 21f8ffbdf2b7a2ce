using Catga;
using Catga.AspNetCore;
using Catga.Cluster.DependencyInjection;
using Catga.Store;
using OrderSystem.Carriers;
using OrderSystem.Demo;
using OrderSystem.Hosting;
using OrderSystem.Http;
using OrderSystem.Orders;
using OrderSystem.Statistics;
using OrderSystem.Storage;

// Demo: after you select Stop on the live page, the process only waits for Start.
if (await StoppedNode.TryRunAsync(args))
    return ExitCode.Stopped;

// A command such as "backup" runs instead of the shop.
if ((await OperatorCommands.TryRunAsync(args) ?? await CopyCommand.TryRunAsync(args)) is { } exitCode)
    return exitCode;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
if (!NodeSettings.Read(args, builder.Configuration).TryGetValue(out NodeSettings? node, out CatgaError? error))
{
    await Console.Error.WriteLineAsync(error.Message);
    return ExitCode.WrongCommandLine;
}

// Each command is now validated, and runs on the leader, in one transaction with its events and its reply.
// The same line serves one node and three. It calls WithReplicatedStore(), or WithDatabase() for another --engine.
builder.Services.AddCatga().WithEngine(node);
builder.Services.AddSingletonTasks<CarrierFeed>(keys: ["dhl", "dpd", "fedex", "gls", "ups", "usps"]);

ConsoleReporter console = new();
builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
builder.Logging.AddFilter("Microsoft.Extensions.Hosting", console.ShowsHostLog);
builder.Services.AddShopHttp();
builder.AddDemo();
builder.AddShopCluster(node);
if (node.SendsTelemetry)
    builder.Services.AddShopTelemetry(node.Address);

await using WebApplication app = builder.Build();
try
{
    app.UseExceptionHandler();
    app.UseStatusCodePages();
    app.UseCharsetCheck();
    app.UseDemo(node.IsClustered);
    app.UseHandledBy();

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

    // These routes are for operators.
    app.MapOutbox();
    app.MapCluster();
    if (!node.IsClustered)
        app.MapHealth();
    if (node.Engine is Engine.Raft)
        app.MapStoreBackup();

    app.Lifetime.ApplicationStarted.Register(() => console.ReportStarted(node.Address, app.Environment));
    await app.RunAsync();
    return ExitCode.Stopped;
}
catch (Exception exception) when (console.Explain(exception) is { } message)
{
    // Disposing flushes the log, so that this message is the last one on the screen.
    await app.DisposeAsync();
    await Console.Error.WriteLineAsync(message);
    return console.HasStarted ? ExitCode.NodeFailed : ExitCode.NotStarted;
}
