using Catga.Cluster;
using Catga.Integration.Tests.Applications.Users;
using Catga.Service;
using Catga.Store;
using Catga.Testing;
using Catga.TestKit.Waiting;

namespace Catga.Integration.Tests.Cluster;

/// <summary>A lock protects what a handler writes under it, although the handler disposes it before the commit.</summary>
public sealed class LockInTransactionTests : ApplicationTest
{
    private static readonly TimeSpan Forever = Timeout.InfiniteTimeSpan;

    private readonly Pause _pause = new();

    public static TheoryData<string, bool> StoresAndLockCalls => new MatrixTheoryData<string, bool>(["database", "store"], [true, false]);

    [Theory]
    [MemberData(nameof(StoresAndLockCalls))]
    public async Task The_next_holder_waits_for_the_commit_and_sees_its_changes(string store, bool usesLeaderLock)
    {
        await using TestCluster cluster = await LaunchAsync(store);
        Task<string> first = SellAsync(cluster.Leader, new(usesLeaderLock, Forever, Pauses: true));
        await _pause.Reached.Task.InTimeAsync();

        string impatient = await SellAsync(cluster.Followers[0], new(usesLeaderLock, TimeSpan.Zero));
        Task<string> patient = SellAsync(cluster.Followers[0], new(usesLeaderLock, Forever));
        await UntilAsync("the third handler has begun", () => _pause.Calls == 3);
        _pause.Ended.SetResult();

        Assert.Equal(("sold", "locked", "taken"), (await first, impatient, await patient));
        Assert.Equal(3, _pause.Calls);
    }

    [Theory]
    [MemberData(nameof(StoresAndLockCalls))]
    public async Task A_transaction_acquires_its_own_lock_again(string store, bool usesLeaderLock)
    {
        await using TestCluster cluster = await LaunchAsync(store);

        string twice = await SellAsync(cluster.Leader, new(usesLeaderLock, TimeSpan.Zero, Times: 2));

        Assert.Equal("sold taken", twice);
        Assert.Equal("taken", await SellAsync(cluster.Leader, new(usesLeaderLock, TimeSpan.Zero)));
    }

    [Theory]
    [InlineData("database")]
    [InlineData("store")]
    public async Task A_lock_that_is_lost_before_the_commit_prevents_it(string store)
    {
        await using TestCluster cluster = await LaunchAsync(store);
        Task<string> sale = SellAsync(cluster.Leader, new(UsesLeaderLock: false, Forever, Pauses: true));
        await _pause.Reached.Task.InTimeAsync();

        cluster.Clock.Advance(TimeSpan.FromMinutes(10));
        _pause.Ended.SetResult();

        Assert.Equal("Nothing was saved, because the lock 'seat' was lost before the commit. Try again.", await sale);
        Assert.Equal("sold", await SellAsync(cluster.Leader, new(UsesLeaderLock: false, Forever)));
    }

    [Fact]
    public async Task The_next_holder_waits_for_a_transaction_that_outlasts_its_lock()
    {
        await using TestCluster cluster = await LaunchAsync("database");
        await using AsyncServiceScope scope = cluster.Followers[0].Services.CreateAsyncScope();
        Office office = scope.ServiceProvider.GetRequiredService<Office>();
        await using var transaction = await office.Database.BeginTransactionAsync(TestContext.Current.CancellationToken);
        CatgaResult<string> first = await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(new SellHere());

        Task<string> second = SellAsync(cluster.Leader, new(UsesLeaderLock: false, Forever));
        await UntilAsync("the second sale waits or ends", async () => second.IsCompleted || await office.Database
            .SqlQuery<bool>($"SELECT true AS \"Value\" FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY(pg_blocking_pids(pid))").AnyAsync());
        await transaction.CommitAsync(TestContext.Current.CancellationToken);

        Assert.Equal(("sold", "taken"), (first.Value, await second));
        Assert.Empty(await office.Database.SqlQuery<string>($"""SELECT "Resource" FROM "CatgaFences" WHERE "Resource" LIKE 'catga/lock/%'""")
            .ToListAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("in parallel", "20 held")]
    [InlineData("while reading", "2 held")]
    [InlineData("after its loss", "Nothing was saved, because the lock 'seat' was lost before the commit. Try again.")]
    public async Task A_handler_can_acquire_locks_at_any_time(string time, string expected)
    {
        await using TestCluster cluster = await LaunchAsync("database");
        await using AsyncServiceScope scope = cluster.Followers[0].Services.CreateAsyncScope();

        CatgaResult<string> result = await scope.ServiceProvider.GetRequiredService<ISender>()
            .SendAsync(new Acquire(time, () => cluster.Clock.Advance(TimeSpan.FromMinutes(10)))).InTimeAsync();

        Assert.Equal(expected, result.Match(text => text, error => error.Message));
    }

    [Fact]
    public async Task A_transaction_that_has_done_nothing_does_not_keep_a_lock()
    {
        await using TestCluster cluster = await LaunchAsync("database");
        Task<CatgaResult<Unit>> calling = cluster.Leader.Services.GetRequiredService<ISender>().SendAsync(new Call()).InTimeAsync();
        await _pause.Reached.Task.InTimeAsync();

        string sale = await SellAsync(cluster.Leader, new(UsesLeaderLock: false, TimeSpan.Zero));
        _pause.Ended.SetResult();

        Assert.Equal(("sold", null), (sale, (await calling).Error));
    }

    private static async Task<string> SellAsync(TestNode node, Sell sell)
    {
        await using AsyncServiceScope scope = node.Services.CreateAsyncScope();
        return (await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(sell).InTimeAsync()).Match(text => text, error => error.Message);
    }

    private async Task<TestCluster> LaunchAsync(string store)
    {
        string database = store == "database" ? NewPostgres() : "";
        if (store == "database")
        {
            await using Office office = new(new DbContextOptionsBuilder<Office>().UseNpgsql(database).Options);
            await office.Database.EnsureCreatedAsync();
        }

        TestCluster cluster = await TestCluster.StartAsync(
            services =>
            {
                // The locks outlast any pause of the test process.
                services.AddSingleton(_pause).Configure<Catga.Cluster.Locks.LockOptions>(locks => locks.TimeToLive = TimeSpan.FromMinutes(5));
                if (store == "database")
                    services.AddScoped<ISeat, SeatInDatabase>().AddDbContext<Office>(options => options.UseNpgsql(database)).AddCatga().WithDatabase<Office>();
                else
                    services.AddScoped<ISeat, SeatInStore>().AddCatga().WithReplicatedStore();
            },
            nodes: 2);
        await cluster.Leader.Services.GetRequiredService<IClusterCoordinator>().WaitForLeadershipAsync();
        cluster.Clock.Advance(TimeSpan.FromMinutes(5));
        return cluster;
    }

    internal interface ISeat
    {
        Task<bool> TryTakeAsync();
    }

    internal sealed class SeatInDatabase(Office office) : ISeat
    {
        public async Task<bool> TryTakeAsync()
        {
            if (await office.Purchases.AnyAsync())
                return false;
            office.Add(new Purchase(Guid.NewGuid(), "sold"));
            await office.SaveChangesAsync();
            return true;
        }
    }

    internal sealed class SeatInStore(IStoreTransaction store) : ISeat
    {
        public async Task<bool> TryTakeAsync()
        {
            if (store.Get<bool>("seat"))
                return false;
            store.Put("seat", true);
            return true;
        }
    }

    internal sealed class Pause
    {
        private int _calls;

        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Calls => Volatile.Read(ref _calls);

        public void CountCall() => Interlocked.Increment(ref _calls);
    }

    internal sealed record Sell(bool UsesLeaderLock, TimeSpan Timeout, bool Pauses = false, int Times = 1) : ICommand<string>;

    internal sealed record SellHere : ICommand<string>;

    [ForwardToLeader]
    internal sealed class SellHandler(IClusterCoordinator cluster, ISeat seat, Pause pause) : IRequestHandler<Sell, string>
    {
        public async ValueTask<CatgaResult<string>> HandleAsync(Sell sell, CancellationToken cancellationToken)
        {
            pause.CountCall();
            List<string> results = [];
            while (results.Count < sell.Times)
            {
                await using DistributedLock? held = sell.UsesLeaderLock
                    ? await DistributedLock.TryAcquireAsync(cluster, "seat", sell.Timeout, cancellationToken)
                    : await cluster.Locks.TryAcquireAsync("seat", sell.Timeout, cancellationToken);
                results.Add(held is not { IsValid: true } ? "locked" : await seat.TryTakeAsync() ? "sold" : "taken");
            }

            if (sell.Pauses && pause.Reached.TrySetResult())
                await pause.Ended.Task;
            return string.Join(' ', results);
        }
    }

    internal sealed class SellHereHandler(IClusterLocks locks, ISeat seat) : IRequestHandler<SellHere, string>
    {
        public async ValueTask<CatgaResult<string>> HandleAsync(SellHere sell, CancellationToken cancellationToken)
        {
            await using DistributedLock? held = await locks.TryAcquireAsync("seat", Forever, cancellationToken);
            return await seat.TryTakeAsync() ? "sold" : "taken";
        }
    }

    internal sealed record Acquire(string Time, Action LoseLocks) : ICommand<string>;

    internal sealed class AcquireHandler(IClusterLocks locks, Office office) : IRequestHandler<Acquire, string>
    {
        public async ValueTask<CatgaResult<string>> HandleAsync(Acquire request, CancellationToken cancellationToken)
        {
            List<bool> held = [];
            office.AddRange(new Purchase(Guid.NewGuid(), "tea"), new Purchase(Guid.NewGuid(), "milk"));
            await office.SaveChangesAsync(cancellationToken);
            if (request.Time == "in parallel")
            {
                held.AddRange(await Task.WhenAll(Enumerable.Range(0, 20).Select(seat => HoldAsync($"seat {seat}"))));
            }
            else if (request.Time == "while reading")
            {
                await foreach (Purchase purchase in office.Purchases.AsAsyncEnumerable())
                    held.Add(await HoldAsync(purchase.Item));
            }
            else
            {
                await HoldAsync("seat");
                request.LoseLocks();
                Assert.False(await HoldAsync("seat"));
            }

            return $"{held.Count(each => each)} held";

            async Task<bool> HoldAsync(string resource)
            {
                await using DistributedLock? one = await locks.TryAcquireAsync(resource, Forever, cancellationToken);
                return one is not null;
            }
        }
    }

    internal sealed record Call : ICommand;

    [Transactional]
    internal sealed class CallHandler(IClusterLocks locks, Pause pause) : IRequestHandler<Call>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Call request, CancellationToken cancellationToken)
        {
            await (await locks.TryAcquireAsync("seat", Forever, cancellationToken))!.DisposeAsync();
            pause.Reached.SetResult();
            await pause.Ended.Task;
            return Unit.Value;
        }
    }
}
