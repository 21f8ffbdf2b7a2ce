using System.ComponentModel.DataAnnotations;
using Catga.AspNetCore;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Kubernetes;
using Catga.Dashboard;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Messaging;
using Catga.RabbitMQ;
using Catga.Service.Tests.Shop;
using Catga.Store;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Service.Tests.Samples;

/// <summary>The code that the guides show. <c>CodeSampleSourceTests</c> compares it with the pages.</summary>
internal static class GuideSamples
{
    internal static void SetUpDatabase(WebApplicationBuilder builder, string connection)
    {
        builder.Services.AddDbContextPool<ShopContext>(options =>
            options.UseNpgsql(connection, postgres => postgres.EnableRetryOnFailure()));
        builder.Services.AddCatga().WithDatabase<ShopContext>();
    }

    internal static void SetUpDomainEvents(WebApplicationBuilder builder)
    {
        builder.Services.AddCatga().WithDatabase<ShopContext>(options =>
            options.PublishDomainEvents<IEntity>(entity => entity.Events, entity => entity.Events.Clear()));
    }

    internal static void SetUpRabbitMq(WebApplicationBuilder builder)
    {
        builder.Services.AddCatga().WithDatabase<ShopContext>().UseRabbitMq(bus => bus.Queue = "shop");
    }

    internal static void SetUpRabbitMqWithSingleCalls(WebApplicationBuilder builder)
    {
        builder.Services.AddCatga();
        builder.Services.AddCatgaEntityFramework<ShopContext>();
        builder.Services.AddOutboxRelay();
        builder.Services.AddRabbitMq(bus => (bus.Broker, bus.Queue) = (new("amqp://shop:secret@broker"), "shop"));
        builder.Services.AddHealthChecks().AddRabbitMqHealthCheck();
    }

    internal static void SetUpMassTransit(WebApplicationBuilder builder)
    {
        builder.Services.UseRabbitMq(bus => bus.UsesMassTransit = true);
    }

    internal static void SetUpTls(WebApplicationBuilder builder)
    {
        builder.Services.UseRabbitMq(bus =>
            bus.ConfigureConnection = factory => factory.Ssl.ServerName = "rabbit.internal");
    }

    internal static void SetUpLeader(WebApplicationBuilder builder)
    {
        builder.Services.AddCatga().WithDatabase<ShopContext>().UseLeader();
    }

    internal static void SetUpLeaderWithSingleCalls(WebApplicationBuilder builder)
    {
        builder.Services.AddCatga();
        builder.Services.AddCatgaEntityFramework<ShopContext>();
        builder.Services.AddDatabaseEngine();
        builder.Services.AddCatgaCluster();
        builder.Services.AddOutboxProcessor();
        builder.Services.AddHealthChecks().AddClusterHealthCheck();
    }

    internal static void SetUpStoreWithSingleCalls(WebApplicationBuilder builder)
    {
        builder.Services.AddCatga().WithCluster();
        builder.Services.AddReplicatedStore();
        builder.Services.AddOutboxProcessor();
    }

    internal static void SetUpEtcd(WebApplicationBuilder builder)
    {
        builder.Services.AddEtcdEngine("https://etcd0:2379,https://etcd1:2379,https://etcd2:2379", cluster: "shop");
        builder.Services.AddCatgaCluster();
    }

    internal static void SetUpKubernetes(WebApplicationBuilder builder)
    {
        builder.Services.AddCatga();
        builder.Services.AddKubernetesEngine("shop");
        builder.Services.AddCatgaCluster();
        builder.Services.AddHealthChecks().AddClusterHealthCheck();
    }

    internal static void SetUpStore(WebApplicationBuilder builder)
    {
        builder.Services.AddCatga().WithReplicatedStore();
    }

    internal static void SetUpStatusCodes(WebApplicationBuilder builder)
    {
        builder.Services.Configure<CatgaHttpOptions>(options =>
        {
            options.StatusCodes["shop.sold_out"] = StatusCodes.Status410Gone;
            options.CustomizeProblem = (context, error, problem) => problem.Instance = context.Request.Path;
        });
    }

    internal static void SetUpHealth(WebApplicationBuilder builder)
    {
        builder.Services.PostConfigure<HealthCheckServiceOptions>(health =>
            health.Registrations.Single(check => check.Name == "catga-work").FailureStatus = HealthStatus.Unhealthy);
    }

    internal static void MapWithKey(WebApplication app)
    {
        app.MapPost<PlaceOrder>("/orders", (order, context) =>
            order with { MessageId = IdempotencyKey.Read(context.Request).GetValueOrThrow().Id });
    }

    internal static void MapProtectedPage(WebApplication app)
    {
        app.MapCatgaDashboard("/catga").RequireAuthorization("operators");
    }

    internal static void MapPageForViewers(WebApplication app)
    {
        app.MapCatgaDashboard("/catga").RequireAuthorization("support").RequireAuthorizationForChanges("operators");
    }

    internal static void MapPageWithPanel(WebApplication app)
    {
        app.MapCatgaDashboard("/catga", "/stock-panel.js");
    }

    // In an application, the source generator writes this method.
    private static IServiceCollection AddCatga(this IServiceCollection services) => services;
}

internal interface IEntity
{
    IList<INotification> Events { get; }
}

internal sealed record OrderBread : ICommand;

[Schedule("0 3 * * *", TimeZone = "Europe/Berlin")]
internal sealed class OrderBreadHandler(ShopContext shop) : IRequestHandler<OrderBread>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(OrderBread request, CancellationToken cancellationToken)
    {
        shop.Orders.Add(new Order { Item = "bread" });
        return new(CatgaResult.Success());
    }
}

internal sealed record CloseBooks(long Token) : ICommand;

[Transactional]
internal sealed class CloseBooksHandler(ShopContext shop) : IRequestHandler<CloseBooks>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(CloseBooks request, CancellationToken cancellationToken)
    {
        CatgaResult<Unit> fence = await shop.CheckFenceAsync("accounting", new FencingToken(request.Token), cancellationToken);
        if (!fence.IsSuccess)
            return fence;

        // The changes that the fence protects follow here.
        return CatgaResult.Success();
    }
}

internal sealed record Rename(string CustomerId, string Name) : ICommand;

internal sealed class RenameHandler(IStoreTransaction store) : IRequestHandler<Rename>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Rename request, CancellationToken cancellationToken)
    {
        store.Put($"customers/{request.CustomerId}", request.Name);
        return new(CatgaResult.Success());
    }
}

internal sealed record GetName(string CustomerId) : IQuery<string>;

internal sealed class GetNameHandler(IStoreReader store) : IRequestHandler<GetName, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(GetName request, CancellationToken cancellationToken) =>
        new(store.TryGet<string>($"customers/{request.CustomerId}", out string? name)
            ? name
            : CatgaError.NotFound($"customer {request.CustomerId}"));
}

internal sealed record ListNames(string? After = null, [Range(1, 100)] int PageSize = 20)
    : IQuery<IReadOnlyList<StoreEntry<string>>>;

internal sealed class ListNamesHandler(IStoreReader store)
    : IRequestHandler<ListNames, IReadOnlyList<StoreEntry<string>>>
{
    public ValueTask<CatgaResult<IReadOnlyList<StoreEntry<string>>>> HandleAsync(
        ListNames request, CancellationToken cancellationToken) =>
        new(CatgaResult.Success(store.Scan<string>("customers/", request.PageSize, request.After)));
}

internal sealed record SaveInvoice(string Number, decimal Total, long Token) : ICommand;

internal sealed class SaveInvoiceHandler(IStoreTransaction store) : IRequestHandler<SaveInvoice>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(SaveInvoice request, CancellationToken cancellationToken)
    {
        CatgaResult<Unit> fence = store.CheckFence("invoices", new FencingToken(request.Token));
        if (fence.IsSuccess)
            store.Put($"invoices/{request.Number}", request.Total);
        return new(fence);
    }
}

[FromBus]
[MessageName("Shop.Contracts:ItemShipped")] // the namespace and the name of the type in MassTransit
internal sealed record MarkShipped(int OrderId) : ICommand;

internal sealed class Repair(IFailedDeliveries failed)
{
    public ValueTask<int> RunAsync(CancellationToken cancellationToken) =>
        failed.SendAgainAsync(cancellationToken: cancellationToken);
}
