using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.Database.Tests.Servers;
using Catga.EntityFrameworkCore;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>
/// Two processes that monitor each other. A process is frozen while the test does not advance its clock.
/// </summary>
public sealed class FrozenOrExitedProcessDetectionTests(DatabaseServersFixture servers) : IAsyncDisposable
{
    private const int RoundsOfALease = 5;

    private static readonly TimeSpan Round = new EntityFrameworkOptions().RelayLease / RoundsOfALease;

    private readonly List<(ServiceProvider Services, SharedFakeLeaseClock Clock)> _processes = [];
    private PgBouncerConnectionFixture? _pooler;

    public static TheoryData<DatabaseConnectionKind> Routes => PgBouncerConnectionFixture.Routes;

    public static TheoryData<DatabaseConnectionKind, string> Leases =>
    [
        .. from route in (DatabaseConnectionKind[])[DatabaseConnectionKind.Postgres, DatabaseConnectionKind.MariaDb]
           from work in (string[])["outbox", "jobs"]
           select new TheoryDataRow<DatabaseConnectionKind, string>(route, work).On(PgBouncerConnectionFixture.KindOf(route)),
    ];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task The_transaction_of_a_frozen_handler_is_ended_after_a_lease(DatabaseConnectionKind route)
    {
        await StartAsync(route);
        Pause pause = new();
        Task<CatgaResult<Unit>> frozen = AppendAsync(0, "frozen", pause);
        await pause.Begun;
        Task<CatgaResult<Unit>> waiting = AppendAsync(1, "next");

        await PassAsync(RoundsOfALease, 1);

        Assert.True((await waiting).IsSuccess);
        pause.End();
        await Assert.ThrowsAnyAsync<Exception>(async () => _ = (await frozen).Value);
        Assert.Equal("next", await ReadAsync(database => database.Notes.Select(note => note.Text).SingleAsync(TestToken)));
    }

    [Theory]
    [MemberData(nameof(Routes))]
    [Trait("Suite", "CI")]
    public async Task A_handler_in_a_live_process_can_wait_for_many_lease_periods(DatabaseConnectionKind route)
    {
        await StartAsync(route);
        Pause pause = new();
        Task<CatgaResult<Unit>> slow = AppendAsync(0, "slow", pause);
        await pause.Begun;

        await PassAsync(RoundsOfALease * 3, 0, 1);
        pause.End();

        Assert.True((await slow).IsSuccess);
    }

    [Fact]
    public async Task The_row_of_a_process_that_has_ended_is_removed()
    {
        await StartAsync(DatabaseConnectionKind.Postgres);

        await PassAsync(RoundsOfALease, 1);

        Assert.Single(await ReadAsync(database => database.Set<FenceRow>().ToArrayAsync(TestToken)));
    }

    [Theory]
    [MemberData(nameof(Leases))]
    public async Task A_lease_is_free_as_soon_as_its_process_is_known_to_have_ended(DatabaseConnectionKind route, string work)
    {
        await StartAsync(route);
        Assert.NotNull(await LeaseOf(0, work).TryTakeAsync(TestToken));
        await PassAsync(1, 0);
        Assert.Null(await LeaseOf(1, work).TryTakeAsync(TestToken));
        Task<HeldLease?> waiting = LeaseOf(1, work).TakeOrWaitAsync(Round, TestToken).AsTask();

        NoteEnd(of: 0, to: 1);

        await Poll.UntilAsync("the wait ends", () => waiting.IsCompleted);
        await using HeldLease? taken = await waiting ?? await LeaseOf(1, work).TakeOrWaitAsync(TimeSpan.Zero, TestToken);
        Assert.NotNull(taken);
    }

    [Theory]
    [MemberData(nameof(Leases))]
    public async Task The_end_of_a_former_holder_does_not_free_a_lease(DatabaseConnectionKind route, string work)
    {
        await StartAsync(route);
        await LeaseOf(0, work).ReleaseAsync((await LeaseOf(0, work).TryTakeAsync(TestToken))!.Value, TestToken);
        Assert.NotNull(await LeaseOf(1, work).TryTakeAsync(TestToken));
        await PassAsync(1, 0);

        NoteEnd(of: 0, to: 1);

        await Poll.UntilAsync("its rows are removed", () => ReadAsync(async database =>
            !await database.Set<FenceRow>().AnyAsync(row => row.Resource.StartsWith(RowsOf(0)), TestToken)));
        Assert.Null(await LeaseOf(0, work).TryTakeAsync(TestToken));
    }

    [Theory]
    [MemberData(nameof(Leases))]
    public async Task A_process_that_requests_an_expired_lease_does_not_wait_for_another_lease_period(DatabaseConnectionKind route, string work)
    {
        await StartAsync(route);
        Assert.NotNull(await LeaseOf(0, work).TryTakeAsync(TestToken));

        await PassAsync(RoundsOfALease + 1, 1);

        Assert.NotNull(await LeaseOf(1, work).TryTakeAsync(TestToken));
    }

    [Theory]
    [MemberData(nameof(Leases))]
    public async Task A_renewal_that_arrives_after_its_process_has_frozen_does_not_extend_the_lease(DatabaseConnectionKind route, string work)
    {
        await StartAsync(route);
        FencingToken token = (await LeaseOf(0, work).TryTakeAsync(TestToken))!.Value;
        await PassAsync(1, 0);
        await PassAsync(RoundsOfALease - 1, 1);

        Assert.Equal(1, await ReadAsync(database => database.Set<FenceRow>()
            .Where(row => row.Resource == work && row.Token == token.Value)
            .ExecuteUpdateAsync(row => row.SetProperty(to => to.HeldUntil, DateTime.UnixEpoch), TestToken)));
        await PassAsync(2, 1);

        Assert.NotNull(await LeaseOf(1, work).TryTakeAsync(TestToken));
    }

    [Theory]
    [MemberData(nameof(Leases))]
    [Trait("Suite", "CI")]
    public async Task A_lease_that_is_renewed_stays_with_its_process(DatabaseConnectionKind route, string work)
    {
        await StartAsync(route);
        await using HeldLease held = (await LeaseOf(0, work).TakeOrWaitAsync(TimeSpan.Zero, TestToken))!;
        await Poll.UntilAsync("a beat names the lease at once", () => ReadAsync(database => database.Set<FenceRow>()
            .AnyAsync(row => row.Resource.StartsWith(RowsOf(0)) && row.Token > 0, TestToken)));

        await PassAsync(RoundsOfALease * 2, 0, 1);

        Assert.False(held.Ending.IsCancellationRequested);
        Assert.Null(await LeaseOf(1, work).TryTakeAsync(TestToken));
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((ServiceProvider services, _) in _processes)
        {
            await services.GetRequiredService<ProcessHeartbeat>().StoppedAsync(CancellationToken.None);
            await services.DisposeAsync();
        }

        await (_pooler?.DisposeAsync() ?? default);
    }

    private async Task StartAsync(DatabaseConnectionKind route)
    {
        DatabaseKind kind = PgBouncerConnectionFixture.KindOf(route);
        _pooler = await PgBouncerConnectionFixture.StartAsync(route, await NoteContext.CreateAsync(servers, kind));
        for (int process = 0; process < 2; process++)
        {
            SharedFakeLeaseClock clock = new(replicas: 1);
            ServiceProvider services = new ServiceCollection()
                .AddLogging()
                .AddSingleton<TimeProvider>(clock)
                .AddDbContext<NoteContext>(options => NoteContext.Connect(options, kind, _pooler.Connection, retries: false))
                .AddCatgaEntityFramework<NoteContext>()
                .AddOutboxRelay()
                .BuildServiceProvider();
            _processes.Add((services, clock));

            // As in a host, the leases are created before the services start.
            _ = (services.GetRequiredService<IRunStore>(), services.GetRequiredService<WorkLease>());
            await services.GetRequiredService<ProcessHeartbeat>().StartAsync(TestToken);
            await PassAsync(0, process);
        }

        await ReadAsync(database =>
        {
            database.Notes.Add(new Note { Text = "", Term = 0 });
            return database.SaveChangesAsync(TestToken);
        });
    }

    private WorkLease LeaseOf(int process, string work) =>
        _processes[process].Services.GetRequiredService<ProcessHeartbeat>().Leases[work];

    private string RowsOf(int process) => $"process/{_processes[process].Services.GetRequiredService<SessionTag>().Id}/";

    private void NoteEnd(int of, int to) => _processes[to].Services.GetRequiredService<ProcessHeartbeat>()
        .RecordProcessExit(_processes[of].Services.GetRequiredService<SessionTag>().Id);

    /// <summary>Runs a number of passes on some processes, and waits for the last pass to finish.</summary>
    private async Task PassAsync(int rounds, params int[] processes)
    {
        for (int round = 0; round <= rounds; round++)
        {
            TimeSpan time = round < rounds ? Round : TimeSpan.Zero;
            foreach (int process in processes)
                await Poll.UntilAsync("the round ends", () => _processes[process].Clock.TryAdvance(time));
        }
    }

    /// <summary>
    /// Changes the only note in a transaction, which keeps the row locked while the handler is blocked.
    /// </summary>
    private async Task<CatgaResult<Unit>> AppendAsync(int process, string text, Pause? pause = null)
    {
        await using AsyncServiceScope scope = _processes[process].Services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<ITransactionRunner>().RunAsync<NoteContext, Unit>(
            typeof(WriteNote),
            async (database, token) =>
            {
                await database.Notes.ExecuteUpdateAsync(note => note.SetProperty(to => to.Text, from => from.Text + text), token);
                await (pause?.HoldAsync() ?? Task.CompletedTask);
                return CatgaResult.Success();
            },
            scope.ServiceProvider.GetRequiredService<NoteContext>(),
            TestToken);
    }

    private async Task<T> ReadAsync<T>(Func<NoteContext, Task<T>> read)
    {
        await using AsyncServiceScope scope = _processes[1].Services.CreateAsyncScope();
        return await read(scope.ServiceProvider.GetRequiredService<NoteContext>());
    }
}
