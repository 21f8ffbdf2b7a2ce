using Catga;
using Catga.Cluster.DotNext;
using Catga.Service;
using Catga.Store;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using OrderSystem.Orders;
using OrderSystem.Outbox;
using OrderSystem.Statistics;
using OrderSystem.Storage;

namespace OrderSystem.Hosting;

/// <summary>Registers the engine that <c>--engine</c> names, and the storage that goes with it.</summary>
internal static class EngineSetup
{
    public static IServiceCollection WithEngine(this IServiceCollection services, NodeSettings node) =>
        node.Engine switch
        {
            Engine.DotNext => services.AddDotNextEngine().AddDatabaseStorage(node).WithDatabase<ShopContext>(),
            Engine.Database => services.AddDatabaseStorage(node).WithDatabase<ShopContext>(),
            _ => services.WithReplicatedStore().AddReplicatedStorage(),
        };

    private static IServiceCollection AddDatabaseStorage(this IServiceCollection services, NodeSettings node) =>
        services.AddScoped<IShopStorage, DatabaseStorage>()
            .AddHostedService<TableCreator>()
            .AddDbContext<ShopContext>(
                options =>
                {
                    if (node.Postgres is { } postgres)
                        options.UseNpgsql(postgres);
                    else
                        options.UseSqlite(SqliteConnectionOf(node));
                },
                optionsLifetime: ServiceLifetime.Singleton);

    // Each engine has its own file, because the file contains the engine's fencing tokens.
    private static string SqliteConnectionOf(NodeSettings node) => new SqliteConnectionStringBuilder
    {
        DataSource = Path.Combine(
            Directory.CreateDirectory(node.DataFolder).FullName,
            $"orders-{node.Engine.ToString().ToLowerInvariant()}.db"),
    }.ConnectionString;

    // A handler that injects IStoreReader itself gets a linearizable read by default. These handlers do not know the
    // store. The statistics are always a little behind the orders, so the data of this node is new enough for them.
    private static IServiceCollection AddReplicatedStorage(this IServiceCollection services) =>
        services.AddSingleton<IShopStorage, ReplicatedStorage>()
            .AddLinearizableRead<GetOrder, Order>()
            .AddLinearizableRead<ListOrders, IReadOnlyList<Order>>()
            .AddLinearizableRead<CountOrders, int>()
            .AddLinearizableRead<GetOutbox, OutboxStanding>()
            .AddPipelineBehavior<GetStatistics, OrderStatistics, LocalReadBehavior<GetStatistics, OrderStatistics>>(
                BehaviorOrder.Transaction);

    private static IServiceCollection AddLinearizableRead<TQuery, TResponse>(this IServiceCollection services)
        where TQuery : IQuery<TResponse> =>
        services.AddPipelineBehavior<TQuery, TResponse, LinearizableReadBehavior<TQuery, TResponse>>(
            BehaviorOrder.Transaction);
}
