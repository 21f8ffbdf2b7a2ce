using System.Collections.Immutable;
using System.Data.Common;
using System.Text;
using Microsoft.EntityFrameworkCore.Storage;

class Interpreter : IInterpreter
{
    private WebApplication? _application;

    // The host is built but never started, so no relay or worker changes the tables during a scenario.
    public async Task InitializeAsync(string connection, int defaults)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            Args = ["hostBuilder:reloadConfigOnChange=false", $"Catga:Defaults={defaults}"],
            EnvironmentName = "Production",
        });
        builder.Logging.ClearProviders();

        // Only PostgreSQL has a retrying execution strategy, so the two providers cover both kinds of strategy.
        builder.Services.AddDbContext<Books>(options => _ = connection.StartsWith("Host")
            ? options.UseNpgsql(connection, server => server.EnableRetryOnFailure())
            : options.UseSqlite(connection));
        builder.Services.AddScoped<Journal>().AddScoped<StepRunner>();
        builder.Services.AddCatga().UseDatabase<Books>(options =>
            options.PublishDomainEvents<Account>(account => account.Events, account => account.Events.Clear()));
        _application = builder.Build();

        await using AsyncServiceScope scope = _application.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<Books>().Database.EnsureCreatedAsync();
    }

    public async Task<Outcome> RunAsync(Scenario scenario)
    {
        await using AsyncServiceScope inspection = _application!.Services.CreateAsyncScope();
        Books tables = inspection.ServiceProvider.GetRequiredService<Books>();
        await tables.Database.OpenConnectionAsync();
        await ResetAsync(tables);

        Journal journal;
        int saves = 0;
        await using (AsyncServiceScope scope = _application.Services.CreateAsyncScope())
        {
            journal = scope.ServiceProvider.GetRequiredService<Journal>();
            journal.Scenario = scenario;
            Books books = scope.ServiceProvider.GetRequiredService<Books>();
            books.SavedChanges += (_, saved) => saves += int.Sign(saved.EntitiesSavedCount);
            await CallAsync(books, scope.ServiceProvider.GetRequiredService<StepRunner>(), journal);
        }

        return new(
            (await tables.Accounts.ToListAsync()).ToImmutableSortedDictionary(each => each.Id, each => each.Total),
            [.. (await tables.Entries.ToListAsync()).Select(each => new EntryRow(each.Id, each.Name, each.Amount))],
            await ReadAsync(tables, """SELECT "Payload" FROM "CatgaOutbox" ORDER BY "Position" """, DescribeMessage),
            [.. await ReadJobsAsync(tables, "CatgaWork"), .. await ReadJobsAsync(tables, "CatgaJobRuns")],
            [.. journal.Observations],
            saves)
        {
            FailedAttempts = [.. journal.FailedAttempts],
        };
    }

    public ValueTask DisposeAsync() => _application?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static async Task CallAsync(Books books, StepRunner steps, Journal journal)
    {
        CallerTransaction ending = journal.Scenario.Transaction;
        if (ending == CallerTransaction.None)
        {
            await RunStepsAsync();
            return;
        }

        await books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction transaction = await books.Database.BeginTransactionAsync();
            await RunStepsAsync();
            await TryAsync(
                "end of transaction",
                () => ending == CallerTransaction.Committed ? transaction.CommitAsync() : transaction.RollbackAsync());
        });

        async Task RunStepsAsync()
        {
            foreach (Step step in journal.Scenario.Steps)
                await TryAsync($"{step.Number}", () => steps.RunAsync([step], CancellationToken.None));

            IEnumerable<string> tracked = books.ChangeTracker.Entries().Where(each => each.Entity is Account or Entry)
                .Select(each => $"{each.Entity}, {each.State}");
            foreach (string entity in tracked.Order(StringComparer.Ordinal))
                journal.Observe("tracked", entity);
        }

        async Task TryAsync(string source, Func<Task> action)
        {
            if (await Record.ExceptionAsync(action) is { } failure)
                journal.Observe(source, Results.Describe(failure));
        }
    }

    private static async Task ResetAsync(Books tables)
    {
        string[] names = ["Accounts", "Entries", "CatgaOutbox", "CatgaReplies", "CatgaWork", "CatgaJobRuns"];
        string restartIds = tables.Database.IsSqlite()
            ? "DELETE FROM sqlite_sequence WHERE name = 'Entries'"
            : """SELECT setval(pg_get_serial_sequence('"Entries"', 'Id'), 1, false)""";
        await using DbCommand command = tables.Database.GetDbConnection().CreateCommand();
        command.CommandText = $"""
            BEGIN;
            {string.Concat(names.Select(name => $"DELETE FROM \"{name}\";"))}
            INSERT INTO "Accounts" ("Id", "Total") VALUES (1, 0), (2, 0), (3, 0);
            {restartIds};
            COMMIT;
            """;
        await command.ExecuteNonQueryAsync();
    }

    private static string DescribeMessage(DbDataReader row) => Encoding.UTF8.GetString(row.GetFieldValue<byte[]>(0));

    private static Task<ImmutableArray<string>> ReadJobsAsync(Books tables, string table) => ReadAsync(
        tables,
        $"""SELECT "Content", "DueAt" FROM "{table}" """,
        row => $"{row.GetString(0)} in {table}, due {(row.GetDateTime(1).Year >= 2099 ? "later" : "now")}");

    private static async Task<ImmutableArray<string>> ReadAsync(
        Books tables, string query, Func<DbDataReader, string> describe)
    {
        await using DbCommand command = tables.Database.GetDbConnection().CreateCommand();
        command.CommandText = query;
        await using DbDataReader row = await command.ExecuteReaderAsync();
        List<string> rows = [];
        while (await row.ReadAsync())
            rows.Add(describe(row));
        return [.. rows];
    }
}
