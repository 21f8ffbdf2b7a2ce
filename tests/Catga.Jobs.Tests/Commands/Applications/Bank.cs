using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Inbox;
using Catga.Store;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Jobs.Tests.Commands.Applications;

/// <summary>Where an application keeps its data, and whether it has a cluster.</summary>
public enum SetUp
{
    DatabaseAlone,
    DatabaseInCluster,
    ReplicatedStore,
}

/// <summary>The same application in each of the set-ups, in the environment Production.</summary>
internal sealed class Bank : IAsyncDisposable
{
    /// <summary>How long a follower waits for the leader. It is long, because the machine may be busy.</summary>
    internal static readonly TimeSpan ForwardingTimeout = TimeSpan.FromSeconds(90);

    private readonly BankDatabase? _database;
    private TestCluster? _cluster;
    private Replica? _alone;

    private Bank(SetUp setUp) => _database = setUp == SetUp.ReplicatedStore ? null : new();

    internal Script Script { get; } = new();

    internal TestCluster Cluster => _cluster!;

    internal FakeTimeProvider Clock => _cluster?.Clock ?? _alone!.Clock;

    /// <summary>The leader, or the only process.</summary>
    internal IServiceProvider Leader => _cluster?.Leader.Services ?? _alone!.Services;

    /// <summary>A node that never leads, or the only process.</summary>
    internal IServiceProvider Follower => _cluster?.Nodes[^1].Services ?? _alone!.Services;

    /// <summary>Starts the application.</summary>
    /// <param name="defaults">The version of the defaults.</param>
    /// <param name="setUp">The store, and whether there is a cluster.</param>
    /// <param name="isHandledOnce">Whether the handler has <c>[HandledOnce]</c> beside its transaction.</param>
    internal static async Task<Bank> StartAsync(int defaults, SetUp setUp, bool isHandledOnce = false)
    {
        Bank bank = new(setUp);
        if (setUp == SetUp.DatabaseAlone)
            bank._alone = await Replica.StartAsync(bank._database!, bank.Script, AddMore);
        else
            bank._cluster = await TestCluster.StartAsync(AddNode, nodes: 3, TestContext.Current.CancellationToken);
        Assert.True(bank.Leader.GetRequiredService<IHostEnvironment>().IsProduction());
        return bank;

        void AddNode(IServiceCollection services)
        {
            _ = bank._database is null ? services.AddReplicatedStore() : Replica.AddDatabase(services, bank._database);
            AddMore(Replica.AddPayments(services, bank.Script)
                .AddForwardToLeaderBehavior<Pay, Unit>()
                .PostConfigure<RaftClusterConfiguration>(cluster => cluster.Forwarding.Timeout = ForwardingTimeout));
        }

        void AddMore(IServiceCollection services)
        {
            services.UseDefaults(defaults).AddNotificationHandler<Paid, PaidHandler>().AddNotificationHandler<PaidLater, PaidLaterHandler>();
            if (isHandledOnce)
                services.AddPipelineBehavior<Pay, Unit, InboxBehavior<Pay, Unit>>(BehaviorOrder.Inbox);
        }
    }

    /// <summary>The amounts of all payments that have taken effect.</summary>
    internal async Task<int[]> ReadAmountsAsync()
    {
        if (_database is not null)
            return _database.ReadAmounts();
        CatgaResult<IStoreReader> store = await Leader.GetRequiredService<IReplicatedStore>().ReadAsync();
        return [.. store.Value.Scan<int>("bookings/").Select(entry => entry.Value)];
    }

    /// <summary>Lets time pass in steps, so that the nodes can react to their timers in between.</summary>
    internal Task LetPassAsync(TimeSpan duration)
    {
        DateTimeOffset end = Clock.GetUtcNow() + duration;
        return Eventually.HoldsAsync(
            () =>
            {
                Clock.Advance(TimeSpan.FromSeconds(2));
                return Clock.GetUtcNow() >= end;
            },
            "the end of the time");
    }

    public async ValueTask DisposeAsync()
    {
        Script.LetEnd();
        await (_cluster?.DisposeAsync() ?? _alone!.DisposeAsync());
        _database?.Dispose();
    }
}
