using System.Net;
using System.Net.Sockets;
using Catga.Cluster.Database.Databases;
using Catga.Cluster.Leases;
using Catga.Cluster.Database.Tests.Leases;
using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.Database.Tests.Servers;
using Catga.Cluster.Engines;
using Catga.EntityFrameworkCore.Tables;
using Catga.TestKit.Databases;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>
/// Quick takeover, which needs two signs of a crash: a closed session and an address that refuses connections. The
/// tests use real sessions and sockets, and advance the clock.
/// </summary>
public sealed class QuickTakeoverCrashDetectionTests(DatabaseServersFixture servers) : IAsyncDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly List<(ServiceProvider Services, DatabaseLeaseStore Store, TcpListener Address)> _processes = [];
    private PgBouncerConnectionFixture? _pooler;
    private LeaseElectionTestCluster _nodes = null!;
    private EngineLeadership _first;
    private string _direct = "";

    public static TheoryData<DatabaseConnectionKind> Routes => PgBouncerConnectionFixture.Routes;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private Voter Leader => _nodes.Voters[0];

    private Voter Follower => _nodes.Voters[1];

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task A_leader_whose_process_has_ended_is_replaced_after_a_second(DatabaseConnectionKind route)
    {
        await StartAsync(route);
        Leader.HasEnded = true;
        _processes[0].Address.Stop();
        await CloseSessionAsync();

        await _nodes.PassAsync(Second * 0.75);
        Assert.Null(Follower.Leadership);
        await _nodes.PassAsync(Second / 2);

        Assert.NotNull(Follower.Leadership);
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task A_paused_leader_keeps_its_whole_lease(DatabaseConnectionKind route)
    {
        await StartAsync(route);

        await _nodes.PassAsync(LeaseElectionTestCluster.Lease * 0.75, except: Leader);
        Assert.Null(Follower.Leadership);
        await _nodes.PassAsync(LeaseElectionTestCluster.Lease * 0.3, except: Leader);

        Assert.NotNull(Follower.Leadership);
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task The_leader_stays_when_the_server_ends_all_sessions_and_is_unreachable_for_five_seconds(DatabaseConnectionKind route)
    {
        await StartAsync(route);

        await EndAllSessionsAsync(route);
        await _nodes.PassAsync(Second * 2);
        await EndAllSessionsAsync(route);
        Leader.Store.IsAway = Follower.Store.IsAway = true;
        await _nodes.PassAsync(Second * 3);
        Follower.Store.IsAway = false;
        await _nodes.PassAsync(Second * 2);
        Leader.Store.IsAway = false;
        await _nodes.PassAsync(LeaseElectionTestCluster.Lease);

        Assert.Equal(_first, Leader.Leadership);
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task The_leader_stays_when_its_address_refuses_connections_even_if_it_later_loses_its_session(DatabaseConnectionKind route)
    {
        await StartAsync(route);

        _processes[0].Address.Stop();
        await _nodes.PassAsync(Second * 4);
        await CloseSessionAsync();
        await _nodes.PassAsync(LeaseElectionTestCluster.Lease);

        Assert.Equal(_first, Leader.Leadership);
    }

    // The electorate checks after each pass that no two nodes lead.
    [Theory]
    [MemberData(nameof(Routes))]
    public async Task A_leader_that_notices_that_it_is_cut_off_stops_before_another_one_begins(DatabaseConnectionKind route)
    {
        await StartAsync(route);

        _processes.ForEach(process => process.Address.Stop());
        Leader.Store.IsAway = true;
        await CloseSessionAsync();
        await _nodes.PassAsync(Second * 1.5);

        Assert.True(_first.Lost.IsCancellationRequested);
        Assert.NotNull(Follower.Leadership);
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task A_leader_that_misses_both_signs_of_a_crash_cannot_commit_and_steps_down_on_its_next_pass(DatabaseConnectionKind route)
    {
        await StartAsync(route);
        Leader.HasEnded = true;
        _processes[0].Address.Stop();
        await CloseSessionAsync();
        await _nodes.PassAsync(Second * 1.5);
        Assert.Equal((true, true), (Leader.Leadership is not null, Follower.Leadership is not null));

        CatgaResult<Unit> late = await StaleLeaderTests.WriteAsync(_processes[0].Services, Leader, "late");
        await Leader.PollAsync();

        Assert.Equal("Leadership has just changed. Nothing was done; try again.", late.Error?.Message);
        Assert.Null(Leader.Leadership);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_leader_that_has_quick_takeover_off_or_never_listened_keeps_its_lease(bool hasOption, bool listens)
    {
        await StartAsync(DatabaseConnectionKind.Postgres, hasOption, listens);
        _processes[0].Address.Stop();
        await CloseSessionAsync();

        await _nodes.PassAsync(LeaseElectionTestCluster.Lease * 0.75, except: Leader);

        Assert.Null(Follower.Leadership);
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((ServiceProvider services, DatabaseLeaseStore store, TcpListener address) in _processes)
        {
            address.Dispose();
            store.Dispose();
            await services.DisposeAsync();
        }

        await (_pooler?.DisposeAsync() ?? default);
    }

    private async Task StartAsync(DatabaseConnectionKind route, bool leaderHasOption = true, bool leaderListens = true)
    {
        _direct = $"{await NoteContext.CreateAsync(servers, PgBouncerConnectionFixture.KindOf(route))};Pooling=false";
        _pooler = await PgBouncerConnectionFixture.StartAsync(route, _direct);
        foreach (int port in FreePorts.Choose(2))
        {
            ServiceProvider services = StaleLeaderTests.Build(PgBouncerConnectionFixture.KindOf(route), _pooler.Connection);
            _processes.Add((services, new(services.GetRequiredService<ApplicationDatabase>()), new(IPAddress.Loopback, port)));
        }

        _processes[(leaderListens ? 0 : 1)..].ForEach(process => process.Address.Start());
        _nodes = new LeaseElectionTestCluster(
            [.. _processes.Select(process => process.Store)],
            (index, node) => node with
            {
                Endpoint = $"http://{_processes[index].Address.LocalEndpoint}",
                SessionLock = index > 0 || leaderHasOption ? _processes[index].Store.Own : null,
            })
        {
            PollInterval = QuickTakeover.PollInterval,
        };
        _first = (await _nodes.ElectAsync()).Leadership!.Value;
        await _nodes.PassAsync(Second);
    }

    /// <summary>Closes the connection of the leader, as the system does for a process that ends.</summary>
    private Task CloseSessionAsync()
    {
        _processes[0].Store.Dispose();
        return Poll.UntilAsync(
            "the server notices it", () => _processes[1].Store.IsFreeAsync(_processes[0].Store.Own!.Value, TestToken));
    }

    private async Task EndAllSessionsAsync(DatabaseConnectionKind route)
    {
        await using NoteContext database = NoteContext.Open(PgBouncerConnectionFixture.KindOf(route), _direct);
        long[] sessions = await database.Database.SqlQueryRaw<long>(route == DatabaseConnectionKind.MariaDb
            ? "SELECT ID FROM information_schema.PROCESSLIST WHERE DB = DATABASE() AND ID <> CONNECTION_ID()"
            : "SELECT pid::bigint FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
            .ToArrayAsync(TestToken);
        Assert.NotEmpty(sessions);
        foreach (long session in sessions)
        {
            string end = route == DatabaseConnectionKind.MariaDb
                ? $"BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR 1094 BEGIN END; KILL CONNECTION {session}; END"
                : $"SELECT pg_terminate_backend({session}, 60000)";
            await database.Database.ExecuteSqlRawAsync(end, TestToken);
        }
    }
}
