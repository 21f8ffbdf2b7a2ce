using Catga.Background;
using Catga.Cluster.Database.Tests.Notes;
using Catga.EntityFrameworkCore;
using Catga.Testing;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>SqlClient reports a canceled statement as a database error. Without a server, the tests imitate it.</summary>
public sealed class CanceledSqlStatementTests(DatabaseServersFixture servers)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(DatabaseKind.Sqlite)]
    [OnRealSqlServer(DatabaseKind.SqlServer)]
    public async Task The_next_leader_runs_a_command_whose_statement_the_former_one_canceled(DatabaseKind kind)
    {
        string connection = await NoteContext.CreateAsync(servers, kind);
        TaskCompletionSource waiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services.AddDbContext<NoteContext>(options => NoteContext.Connect(options, kind, connection))
                .AddCatga()
                .AddCatgaEntityFramework<NoteContext>()
                .Configure<RaftClusterConfiguration>(options => options.Forwarding.Timeout = TimeSpan.FromSeconds(90))
                .AddSingleton(waiting)
                .AddRequestHandler<Wait, string, WaitHandler>()
                .AddPipelineBehavior<Wait, string, ForwardToLeaderBehavior<Wait, string>>(BehaviorOrder.Forward)
                .AddPipelineBehavior<Wait, string, TransactionalBehavior<Wait, string>>(BehaviorOrder.Transaction),
            cancellationToken: TestToken);
        TestNode next = cluster.Followers[0];
        Task<CatgaResult<string>> reply = cluster.Leader.SendAsync(new Wait(), TestToken);
        await waiting.Task.InTimeAsync();

        cluster.Elect(next);

        Assert.Equal(next.Name, (await reply.InTimeAsync()).GetValueOrThrow());
    }

    [Theory]
    [InlineData("0")]
    [InlineData("2627")]
    public async Task Stopping_work_logs_every_database_error(string number)
    {
        using CancellationTokenSource stop = new();
        bool isLogged = false;

        await new RestartingTaskRunner(TimeSpan.FromSeconds(1), (_, _) => isLogged = true, TimeProvider.System).RunAsync(
            async _ =>
            {
                await stop.CancelAsync();
                throw CreateError(number);
            },
            stop.Token);

        Assert.True(isLogged);
    }

    private static DbUpdateException CreateError(string number) =>
        new("The save failed.", new SqliteException("The statement failed.", 0) { Data = { ["HelpLink.EvtID"] = number } });

    internal sealed record Wait : ICommand<string>;

    [NotRegistered]
    private sealed class WaitHandler(NoteContext database, IClusterCoordinator cluster, TaskCompletionSource waiting)
        : IRequestHandler<Wait, string>
    {
        public async ValueTask<CatgaResult<string>> HandleAsync(Wait request, CancellationToken cancellationToken)
        {
            if (!waiting.Task.IsCompleted)
            {
                Task statement = database.Database.IsSqlServer()
                    ? database.Database.ExecuteSqlRawAsync("WAITFOR DELAY '00:05'", cancellationToken)
                    : ImitateAsync(cancellationToken);
                waiting.SetResult();
                await statement;
            }

            return cluster.NodeId;
        }

        private static async Task ImitateAsync(CancellationToken cancellationToken)
        {
            await new TaskCompletionSource().Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw CreateError("0");
        }
    }
}
