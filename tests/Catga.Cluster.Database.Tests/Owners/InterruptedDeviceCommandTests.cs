using System.Net.WebSockets;
using Catga.Cluster.Database.Tests.Notes;
using Catga.EntityFrameworkCore;
using Catga.Inbox;
using Catga.Testing;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using static Catga.Cluster.Database.Tests.Owners.GuideSamples;

namespace Catga.Cluster.Database.Tests.Owners;

/// <summary>The results of a transactional command whose device disconnects, or whose owner loses its session.</summary>
public sealed class InterruptedDeviceCommandTests(DatabaseServersFixture servers)
{
    private readonly Unlock _command = new("c1", Guid.NewGuid());
    private readonly Caller _caller = new();
    private string _connection = "";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_duplicate_gets_its_stored_reply_while_the_device_is_offline()
    {
        await using TestCluster cluster = await StartAsync();
        await UnlockAndDisconnectAsync(cluster);
        TestNode sender = cluster.Followers[1];

        CatgaResult<Unit> duplicate = await sender.SendAsync(_command, TestToken);
        CatgaResult<Unit> changed = await sender.SendAsync(_command with { ChargerId = "c2" }, TestToken);
        CatgaResult<Unit> fresh = await sender.SendAsync(_command with { MessageId = Guid.NewGuid() }, TestToken);
        _caller.Name = "fabrikam";
        CatgaResult<Unit> ofOtherTenant = await sender.SendAsync(_command, TestToken);

        Assert.Equal(
            [null, ClusterErrorCodes.IdReused, ClusterErrorCodes.NoOwner, ClusterErrorCodes.NoOwner],
            ((CatgaResult<Unit>[])[duplicate, changed, fresh, ofOtherTenant]).Select(result => result.Error?.Code));
        Assert.Equal(1, await CountUnlocksAsync());
    }

    [Theory]
    [InlineData(BehaviorOrder.Validation, null)]
    [InlineData(BehaviorOrder.Transaction - 1, ClusterErrorCodes.NoOwner)]
    [InlineData(BehaviorOrder.Default, null)]
    public async Task A_stored_reply_does_not_bypass_a_behavior_that_would_see_it_on_the_owner(int order, string? code)
    {
        await using TestCluster cluster = await StartAsync(services => services.AddPipelineBehavior<Unlock, Unit, Passing>(order));
        await UnlockAndDisconnectAsync(cluster);

        Assert.Equal(code, (await cluster.Followers[1].SendAsync(_command, TestToken)).Error?.Code);
    }

    [Fact]
    public async Task A_device_that_disconnects_during_the_call_causes_an_unknown_outcome()
    {
        await using TestCluster cluster = await StartAsync();
        TaskCompletionSource failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        KeyClaim claim = await ClaimAsync(cluster.Followers[0], _ =>
        {
            failed.TrySetResult();
            throw new WebSocketException();
        });

        Task<CatgaResult<Unit>> interrupted = cluster.Followers[1].SendAsync(_command, TestToken);
        await failed.Task.WaitAsync(TestToken);
        await claim.DisposeAsync();

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await interrupted).Error?.Code);
        Assert.Equal(0, await CountUnlocksAsync());
    }

    [Fact]
    public async Task The_next_owner_repeats_a_command_after_the_session_of_a_frozen_owner_was_ended()
    {
        await using TestCluster cluster = await StartAsync();
        TaskCompletionSource frozen = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource resumed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await ClaimAsync(cluster.Followers[0], async _ =>
        {
            frozen.SetResult();
            await resumed.Task;
            throw new Npgsql.NpgsqlException("The connection was terminated.");
        });
        Task<CatgaResult<Unit>> interrupted = cluster.Followers[1].SendAsync(_command, TestToken);
        await frozen.Task.WaitAsync(TestToken);

        await using (NoteContext database = Open(_connection))
        {
            await database.Database.ExecuteSqlRawAsync(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
                + "WHERE datname = current_database() AND state = 'idle in transaction'",
                TestToken);
        }

        await ClaimAsync(cluster.Leader, static _ => Task.CompletedTask);
        resumed.SetResult();

        Assert.Null((await interrupted).Error);
        Assert.Equal(1, await CountUnlocksAsync());
    }

    private static Task<KeyClaim> ClaimAsync(TestNode node, Func<CancellationToken, Task> unlock) =>
        node.Services.GetRequiredService<IKeyClaims<Charger>>().ClaimAsync("c1", new(unlock), TestToken);

    private async Task UnlockAndDisconnectAsync(TestCluster cluster)
    {
        await using KeyClaim claim = await ClaimAsync(cluster.Followers[0], static _ => Task.CompletedTask);
        (await cluster.Leader.SendAsync(_command, TestToken)).GetValueOrThrow();
    }

    private async Task<int> CountUnlocksAsync()
    {
        await using NoteContext database = Open(_connection);
        return await database.Set<UnlockRecord>().CountAsync(TestToken);
    }

    private async Task<TestCluster> StartAsync(Action<IServiceCollection>? configure = null)
    {
        _connection = await CreateDatabaseAsync(servers);
        return await TestCluster.StartAsync(
            services =>
            {
                services
                    .AddDbContext<NoteContext>(options => NoteContext.Connect(options, DatabaseKind.Postgres, _connection, retries: false))
                    .ConfigureDbContext<NoteContext>(UseSampleTables)
                    .AddSingleton<IInboxCaller>(_caller)
                    .AddCatga().AddCatgaEntityFramework<NoteContext>().AddChargers();
                configure?.Invoke(services);
            },
            cancellationToken: TestToken);
    }

    private sealed class Caller : IInboxCaller
    {
        public string? Name { get; set; } = "contoso";
    }

    private sealed class Passing : IPipelineBehavior<Unlock, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync<TNext>(Unlock request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<Unlock, Unit> => next.InvokeAsync(request, cancellationToken);
    }
}
