using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.DependencyInjection;
using Catga.Jobs;
using Catga.Outbox;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Cluster.Database.Tests.Faults;

/// <summary>Settings of a server or its driver that change how the statements of Catga run.</summary>
[Trait("Suite", "Extended")]
public sealed class DatabaseServerSettingsTests(DatabaseServersFixture servers)
{
    private const string Serializable = ";Options=-c default_transaction_isolation=serializable";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(DatabaseKind.Postgres, Serializable)]
    [InlineData(DatabaseKind.SqlServer, "")]
    [OnRealSqlServer(DatabaseKind.SqlServer, ";MultipleActiveResultSets=true")]
    public Task Each_forwarded_or_enqueued_command_commits_once(DatabaseKind kind, string setting) =>
        RunAsync(kind, setting, commands: 3, claims: 0);

    [Theory]
    [InlineData(Serializable)]
    [InlineData(@";Options=-c default_transaction_isolation=repeatable\ read")]
    public Task Many_commands_and_claims_succeed(string setting) =>
        RunAsync(DatabaseKind.Postgres, setting, commands: 500, claims: 200);

    [Theory]
    [InlineData("on x86_64-pc-linux-gnu, compiled by gcc", true)]
    [InlineData("on aarch64-apple-darwin24.4.0, compiled by Apple clang", false)]
    public async Task The_send_timeout_is_set_only_if_the_system_of_the_server_has_one(string system, bool isSet)
    {
        string connection = await NoteContext.CreateAsync(servers, DatabaseKind.Postgres) + ";Search Path=public,pg_catalog";
        await using NoteContext database = NoteContext.Open(DatabaseKind.Postgres, connection);
        string script = $"""
            CREATE FUNCTION public.version() RETURNS text LANGUAGE sql AS $$ SELECT 'PostgreSQL 17.5 {system}' $$;
            CREATE FUNCTION is_set() RETURNS bool LANGUAGE sql
                AS $$ SELECT source = 'session' FROM pg_settings WHERE name = 'tcp_user_timeout' $$;
            ALTER TABLE "CatgaFences" ADD "IsSet" bool DEFAULT is_set();
            """;
        await database.Database.ExecuteSqlRawAsync(script, TestToken);

        // With a real clock, the startup would skip its checks if it had to wait for the connection.
        await using InProcessReplicaCluster replicas = await InProcessReplicaCluster.StartAsync(
            DatabaseKind.Postgres, connection, count: 1, services => services.AddSingleton<TimeProvider>(new FakeTimeProvider()));
        await replicas.LeaderAsync();

        (await replicas.Nodes[0].Services.GetRequiredService<IOutboxStore>().ClaimAsync(new(1), max: 1, TestToken)).GetValueOrThrow();

        Assert.Equal(isSet, await database.Database
            .SqlQuery<bool>($"""SELECT "IsSet" AS "Value" FROM "CatgaFences" WHERE "Resource" = 'outbox'""").SingleAsync(TestToken));
    }

    // A serializable statement can always be aborted, so that level keeps the retries of NoteContext.
    private static DbContextOptionsBuilder ChooseStrategy(DbContextOptionsBuilder options, DatabaseKind kind, string setting) =>
        (kind, setting) switch
        {
            (DatabaseKind.SqlServer, _) => options.UseSqlServer(server => server.EnableRetryOnFailure()),
            (_, Serializable) => options,
            _ => options.UseNpgsql(server => server.ExecutionStrategy(parts => new NonRetryingExecutionStrategy(parts))),
        };

    private static async Task EnqueueAsync(WebApplication node, int commands)
    {
        await using AsyncServiceScope scope = node.Services.CreateAsyncScope();
        IJobScheduler jobs = scope.ServiceProvider.GetRequiredService<IJobScheduler>();
        for (int number = 0; number < commands; number++)
            (await jobs.EnqueueAsync(new AddNote($"{Guid.NewGuid()}"), cancellationToken: TestToken)).GetValueOrThrow();
    }

    // The second node takes each key from the first one.
    private static async Task MoveKeyAsync(InProcessReplicaCluster replicas, string key)
    {
        foreach (WebApplication node in replicas.Nodes)
            Assert.Null((await node.Services.GetRequiredService<IKeyClaims<string>>().ClaimAsync(key, key, TestToken)).EndReason);
    }

    private async Task RunAsync(DatabaseKind kind, string setting, int commands, int claims)
    {
        string connection = await NoteContext.CreateAsync(servers, kind);
        await using NoteContext database = NoteContext.Open(kind, connection);
        await using InProcessReplicaCluster replicas = await InProcessReplicaCluster.StartAsync(kind, connection + setting, more: services => services
            .ConfigureDbContext<NoteContext>(options => ChooseStrategy(options, kind, setting))
            .Configure<RaftClusterConfiguration>(options => options.Forwarding.Timeout = TimeSpan.FromSeconds(90))
            .AddRequestHandler<AddNote, Unit, AddNoteHandler>()
            .AddPipelineBehavior<AddNote, Unit, TransactionalBehavior<AddNote, Unit>>(BehaviorOrder.Transaction)
            .AddKeyClaims<string>()
            .AddJobs());
        await replicas.LeaderAsync();
        int expected = 2 * (commands + 1);

        Assert.Null((await replicas.WriteAsync(0, "first", TestToken)).Error);
        Assert.Null((await replicas.WriteAsync(1, "second", TestToken)).Error);
        await Task.WhenAll(replicas.Nodes.Select(node => EnqueueAsync(node, commands))
            .Concat(Enumerable.Range(0, claims).Select(key => MoveKeyAsync(replicas, $"{key}"))));
        await Poll.UntilAsync("the runs have ended", async () => await database.Notes.CountAsync(TestToken) >= expected, describe: Problems);

        Assert.Equal(expected, await database.Notes.Select(note => note.Text).Distinct().CountAsync(TestToken));
        Assert.Equal(expected, await database.Notes.CountAsync(TestToken));
        TestContext.Current.TestOutputHelper?.WriteLine(Problems());

        string Problems() => string.Join('\n', replicas.Log
            .Where(line => !line.StartsWith("Information", StringComparison.Ordinal)).CountBy(line => line.Split('\n')[0]));
    }

    internal sealed record AddNote(string Text) : ICommand;

    [NotRegistered]
    private sealed class AddNoteHandler(NoteContext database) : IRequestHandler<AddNote>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(AddNote request, CancellationToken cancellationToken)
        {
            database.Notes.Add(new Note { Text = request.Text, Term = 0 });
            return new(CatgaResult.Success());
        }
    }
}
