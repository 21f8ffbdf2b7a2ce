using System.Net.WebSockets;
using Catga.Cluster.DependencyInjection;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using ShopContext = Catga.Cluster.Database.Tests.Notes.NoteContext;

namespace Catga.Cluster.Database.Tests.Owners;

/// <summary>The samples of docs/guides/cluster-owners.md that need a database.</summary>
/// <remarks>The handlers are registered manually, so that the other tests run applications without them.</remarks>
internal static class GuideSamples
{
    public static readonly string[] Tenants = ["contoso", "fabrikam"];

    public static IServiceCollection AddCounters(this IServiceCollection services) => services
        .AddSingletonTasks<Counter>(Tenants)
        .AddRequestHandler<Increment, long, IncrementHandler>()
        .AddPipelineBehavior<Increment, long, ForwardToOwnerBehavior<Increment, long>>(BehaviorOrder.ForwardToOwner);

    public static IServiceCollection AddViewCounters(this IServiceCollection services) => services
        .AddSingletonTasks<ViewCounter>(Tenants)
        .AddRequestHandler<Increment, long, CountViewHandler>()
        .AddPipelineBehavior<Increment, long, ForwardToOwnerBehavior<Increment, long>>(BehaviorOrder.ForwardToOwner);

    public static IServiceCollection AddChargers(this IServiceCollection services) => services
        .AddKeyClaims<Charger>()
        .AddRequestHandler<Unlock, Unit, UnlockHandler>()
        .AddPipelineBehavior<Unlock, Unit, ForwardToOwnerBehavior<Unlock, Unit>>(BehaviorOrder.ForwardToOwner)
        .AddPipelineBehavior<Unlock, Unit, TransactionalBehavior<Unlock, Unit>>(BehaviorOrder.Transaction);

    public static void UseSampleTables(DbContextOptionsBuilder options) => options.ReplaceService<IModelCustomizer, SampleTables>();

    public static ShopContext Open(string connection)
    {
        DbContextOptionsBuilder<ShopContext> options = new();
        UseSampleTables(options);
        ShopContext.Connect(options, DatabaseKind.Postgres, connection);
        return new(options.Options);
    }

    /// <summary>Creates a PostgreSQL database with all tables, and returns its connection string.</summary>
    public static async Task<string> CreateDatabaseAsync(DatabaseServersFixture servers)
    {
        string connection = ShopContext.NewConnection(servers, DatabaseKind.Postgres);
        await using ShopContext database = Open(connection);
        await database.Database.EnsureCreatedAsync(TestContext.Current.CancellationToken);
        return connection;
    }

    public sealed class CounterRow
    {
        public required string Id { get; init; }

        public long Value { get; set; }
    }

#pragma warning disable CA1001 // A semaphore without a wait handle holds nothing that has to be released.
    public sealed class Counter(ShopContext database) : IStatefulKeyedTask
    {
        private readonly SemaphoreSlim _oneAtATime = new(1);
        private CounterRow _row = null!;

        public async Task LoadAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
        {
            _row = await database.FindAsync<CounterRow>([key], cancellationToken)
                ?? database.Add(new CounterRow { Id = key }).Entity;
            await database.SaveChangesAsync(cancellationToken);
        }

        public async Task<long> IncrementAsync(CancellationToken cancellationToken)
        {
            await _oneAtATime.WaitAsync(cancellationToken);
            try
            {
                _row.Value++;
                await database.SaveChangesAsync(cancellationToken);
                return _row.Value;
            }
            catch
            {
                // Otherwise, the next save would store the failed increment.
                _row.Value--;
                throw;
            }
            finally
            {
                _oneAtATime.Release();
            }
        }
    }
#pragma warning restore CA1001

    public sealed record Increment(string Tenant) : ICommand<long>;

    [NotRegistered]
    [ForwardToOwner<Counter>(nameof(Increment.Tenant))]
    [NotTransactional]
    public sealed class IncrementHandler(IOwnedKey<Counter> counter) : IRequestHandler<Increment, long>
    {
        public async ValueTask<CatgaResult<long>> HandleAsync(Increment request, CancellationToken cancellationToken) =>
            await counter.State.IncrementAsync(cancellationToken);
    }

    public sealed class ViewCounter(ShopContext database) : IStatefulKeyedTask
    {
        private CounterRow _row = null!;
        private long _views;

        public long Increment() => Interlocked.Increment(ref _views);

        public async Task LoadAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
        {
            _row = await database.FindAsync<CounterRow>([key], cancellationToken)
                ?? database.Add(new CounterRow { Id = key }).Entity;
            _views = _row.Value;
        }

        public async Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _row.Value = Interlocked.Read(ref _views);
            await database.SaveChangesAsync(CancellationToken.None);
        }
    }

    [NotRegistered]
    [ForwardToOwner<ViewCounter>(nameof(Increment.Tenant))]
    public sealed class CountViewHandler(IOwnedKey<ViewCounter> counter) : IRequestHandler<Increment, long>
    {
        public async ValueTask<CatgaResult<long>> HandleAsync(Increment request, CancellationToken cancellationToken)
        {
            // The save must wait for a handler that has been admitted, but has not counted yet.
            await Task.Yield();
            return counter.State.Increment();
        }
    }

    public sealed class Charger(Func<CancellationToken, Task> unlock)
    {
        public Task UnlockAsync(CancellationToken cancellationToken) => unlock(cancellationToken);
    }

    public sealed class UnlockRecord
    {
        public long Id { get; init; }

        public required string ChargerId { get; init; }
    }

    public sealed record Unlock(string ChargerId, Guid MessageId) : ICommand, IIdentified;

    [NotRegistered]
    [ForwardToOwner<Charger>(nameof(Unlock.ChargerId))]
    public sealed class UnlockHandler(IOwnedKey<Charger> charger, ShopContext database) : IRequestHandler<Unlock>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Unlock request, CancellationToken cancellationToken)
        {
            try
            {
                await charger.State.UnlockAsync(cancellationToken);
            }
            catch (WebSocketException)
            {
                return ClusterErrors.OutcomeUnknown(request.MessageId, "The charger has disconnected.");
            }

            database.Add(new UnlockRecord { ChargerId = request.ChargerId });
            return CatgaResult.Success();
        }
    }

    private sealed class SampleTables(ModelCustomizerDependencies dependencies) : RelationalModelCustomizer(dependencies)
    {
        public override void Customize(ModelBuilder modelBuilder, DbContext context)
        {
            base.Customize(modelBuilder, context);
            modelBuilder.Entity<CounterRow>();
            modelBuilder.Entity<UnlockRecord>();
        }
    }
}
