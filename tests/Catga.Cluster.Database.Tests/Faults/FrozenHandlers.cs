using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.Database.Tests.Servers;
using Catga.EntityFrameworkCore;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Raft.Processes.Tests.Harness;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>Two processes that watch each other. A process is frozen while the test does not move its clock.</summary>
public sealed class FrozenHandlers(TestServers servers) : IAsyncDisposable
{
    private const int RoundsOfALease = 5;

    private static readonly TimeSpan Round = new EntityFrameworkOptions().RelayLease / RoundsOfALease;

    private readonly List<(ServiceProvider Services, TurnClock Clock)> _processes = [];
    private Pooler? _pooler;

    public static TheoryData<Route> Routes => Pooler.Routes;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task The_transaction_of_a_frozen_handler_is_ended_after_a_lease(Route route)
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
        Assert.Equal("next", await ReadAsync(database => database.Notes.Select(note => note.Text).SingleAsync(Cancelled)));
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task A_handler_of_a_process_that_runs_can_wait_for_many_leases(Route route)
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
        await StartAsync(Route.Postgres);

        await PassAsync(RoundsOfALease, 1);

        Assert.Single(await ReadAsync(database => database.Set<FenceRow>().ToArrayAsync(Cancelled)));
    }

    [Fact]
    public async Task The_lease_of_the_relay_is_free_as_soon_as_its_process_is_known_to_have_ended()
    {
        await StartAsync(Route.Postgres);
        Assert.NotNull(await _processes[0].Services.GetRequiredService<WorkLease>().TryTakeAsync(Cancelled));
        await PassAsync(1, 0);
        WorkLease next = _processes[1].Services.GetRequiredService<WorkLease>();
        Assert.Null(await next.TryTakeAsync(Cancelled));

        _processes[1].Services.GetRequiredService<ProcessWatch>()
            .NoteEnded(_processes[0].Services.GetRequiredService<ProcessMark>().Id);

        await Poll.UntilAsync("the lease is free", async () => await next.TryTakeAsync(Cancelled) is not null);
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((ServiceProvider services, _) in _processes)
        {
            await services.GetRequiredService<ProcessWatch>().StoppedAsync(CancellationToken.None);
            await services.DisposeAsync();
        }

        await (_pooler?.DisposeAsync() ?? default);
    }

    private async Task StartAsync(Route route)
    {
        DatabaseKind kind = Pooler.KindOf(route);
        _pooler = await Pooler.StartAsync(route, await NoteContext.CreateAsync(servers, kind));
        for (int process = 0; process < 2; process++)
        {
            TurnClock clock = new(replicas: 1);
            ServiceProvider services = new ServiceCollection()
                .AddLogging()
                .AddSingleton<TimeProvider>(clock)
                .AddDbContext<NoteContext>(options => NoteContext.Connect(options, kind, _pooler.Connection, retries: false))
                .AddCatgaEntityFramework<NoteContext>(options => options.EndsFrozenTransactions = true)
                .AddSingleton<WorkLease>()
                .BuildServiceProvider();
            _processes.Add((services, clock));
            await services.GetRequiredService<ProcessWatch>().StartAsync(Cancelled);
            await PassAsync(0, process);
        }

        await ReadAsync(database =>
        {
            database.Notes.Add(new Note { Text = "", Term = 0 });
            return database.SaveChangesAsync(Cancelled);
        });
    }

    /// <summary>Gives some processes one round after the other, and waits for the end of the last one.</summary>
    private async Task PassAsync(int rounds, params int[] processes)
    {
        for (int round = 0; round <= rounds; round++)
        {
            TimeSpan time = round < rounds ? Round : TimeSpan.Zero;
            foreach (int process in processes)
                await Poll.UntilAsync("the round ends", () => Task.FromResult(_processes[process].Clock.TryAdvance(time)));
        }
    }

    /// <summary>Changes the only note in a transaction, which keeps its row until the pause ends.</summary>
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
            Cancelled);
    }

    private async Task<T> ReadAsync<T>(Func<NoteContext, Task<T>> read)
    {
        await using AsyncServiceScope scope = _processes[1].Services.CreateAsyncScope();
        return await read(scope.ServiceProvider.GetRequiredService<NoteContext>());
    }
}
