using System.Collections.Immutable;
using Catga.Integration.Tests.Applications.Ledgers;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.Integration.Tests.EntityFrameworkCore.Transactions;

/// <summary>
/// Callers load, change, save, and use transactions and savepoints. Their commands succeed, refuse, throw, nest,
/// deadlock and meet transient errors. A model predicts the rows, the events and the runs. Each text begins with its
/// seed.
/// </summary>
[HandlersOf(typeof(Ledger))]
[Trait("Suite", "Extended")]
public sealed class CallerModelTests : ApplicationTest
{
    [Theory]
    [EveryDatabase]
    public async Task Random_callers_store_the_rows_events_and_runs_that_a_model_predicts(DatabaseKind kind)
    {
        WebApplication app = await Ledger.StartAsync(NewDatabase(kind), accounts: 300);
        List<string> expected = [];
        for (int seed = 0; seed < 40; seed++)
        {
            await using Request request = new(app);
            Round round = new(app, request, seed);
            Step caller = round.Caller(inTransaction: false);
            Exception? failure = await Record.ExceptionAsync(caller.Run) ?? await Record.ExceptionAsync(() => request.Ledger.SaveChangesAsync());
            Assert.True(failure is null, $"{request.Ledger.Database.ProviderName}, seed {seed}: {caller.Text}: {failure}");
            await Task.WhenAll(round.Rivals);

            expected.AddRange(caller.Predict(new([], [])).Save().Stored);
            List<Account> accounts = await request.Ledger.Accounts.AsNoTracking().Where(each => each.Id <= 3).ToListAsync();
            string[] rows = [.. await request.ReadNotesAsync(), .. accounts.SelectMany(each => Enumerable.Repeat($"row {each.Id}", each.Total))];
            Assert.True(
                expected.Where(text => text.Contains("row")).Order().SequenceEqual(rows.Order()),
                $"{request.Ledger.Database.ProviderName}, seed {seed}: {caller.Text}");
        }

        await using Request reader = new(app);
        Assert.Equal(expected.Where(text => !text.Contains("row")).Order(), await reader.ReadHeardAsync());
        await app.StopAsync();

        Assert.InRange(Round.Deadlocks, 10, int.MaxValue);
    }

    /// <summary>The whole model: the effects in the database, and those that wait in the change tracker.</summary>
    internal sealed record Model(ImmutableList<string> Stored, ImmutableList<string> Pending)
    {
        public Model Save() => new(Stored.AddRange(Pending), []);
    }

    internal sealed record Step(string Text, Func<Task> Run, Func<Model, Model> Predict);

    internal sealed class Round(WebApplication app, Request request, int seed)
    {
        public static int Deadlocks;
        private readonly Random _random = new(seed);
        private readonly Dictionary<int, Account> _loaded = [];
        private int _names;

        public List<Task> Rivals { get; } = [];

        private Ledger Ledger => request.Ledger;

        public Step Caller(bool inTransaction) => Several(6, () => _random.Next(9) switch
        {
            < 3 => Change(isOfCaller: true),
            3 => Schedule(),
            4 when !inTransaction => Transaction(),
            4 => Savepoint(Command(depth: 0, mayFail: false), forgets: true),
            _ => Command(depth: 0, mayFail: !inTransaction),
        });

        private Step Several(int most, Func<Step> create)
        {
            Step[] steps = [.. Enumerable.Range(0, _random.Next(2, most + 1)).Select(_ => create())];
            return new(
                string.Join(", ", steps.Select(step => step.Text)),
                async () =>
                {
                    foreach (Step step in steps)
                        await step.Run();
                },
                model => steps.Aggregate(model, (before, step) => step.Predict(before)));
        }

        private string Name(string kind) => $"{seed}.{++_names} {kind}";

        // A caller keeps the entities that it has loaded, and changes them later.
        private Step Change(bool isOfCaller)
        {
            (int id, string note) = (_random.Next(1, 4), Name("row"));
            async Task<Account> LoadAsync() => isOfCaller
                ? _loaded[id] = _loaded.GetValueOrDefault(id) ?? await Ledger.Accounts.SingleAsync(each => each.Id == id)
                : await Ledger.Accounts.SingleAsync(each => each.Id == id);
            return _random.Next(6) switch
            {
                0 => new("save", () => Ledger.SaveChangesAsync(), model => model.Save()),
                1 => new($"load {id}", LoadAsync, model => model),
                < 4 => new(note, async () => request.Write(note), model => model with { Pending = model.Pending.Add(note) }),
                _ => new($"raise {id}", async () => (await LoadAsync()).Total++, model => model with { Pending = model.Pending.Add($"row {id}") }),
            };
        }

        private static Step Store(string text, Func<string, Task> run) =>
            new(text, () => run(text), model => model with { Stored = model.Stored.Add(text) });

        private Step Schedule() => _random.Next(2) == 0
            ? Store(Name("enqueued"), text => request.Jobs.EnqueueAsync(new Remind(text)).AsTask())
            : Store(Name("delayed"), text => request.Jobs.SendAtAsync(new Remind(text), DateTimeOffset.UnixEpoch).AsTask());

        private Step Message(int depth) => _random.Next(5) switch
        {
            0 => Schedule(),
            < 3 when depth < 2 => Savepoint(Several(3, () => Message(depth + 1)), forgets: false),
            _ => Store(Name("event"), async text => request.Enqueue(text)),
        };

        private Step Command(int depth, bool mayFail)
        {
            Step body = Several(4, () => _random.Next(10) switch
            {
                < 2 when depth < 2 => Command(depth + 1, mayFail),
                2 when mayFail => Fault(),
                < 5 => Message(depth: 0),
                _ => Change(isOfCaller: false),
            });
            string end = ((string[])["succeed", "succeed", "refuse", "throw"])[_random.Next(4)];
            async Task HandleAsync()
            {
                await body.Run();
                if (end == "throw")
                    throw new FormatException();
            }

            async Task SendAsync()
            {
                try
                {
                    Assert.Equal(end == "succeed", await request.SendAsync(HandleAsync, refuses: end == "refuse"));
                }
                catch (FormatException) when (end == "throw")
                {
                }
            }

            return new($"send ({body.Text}, {end})", SendAsync, model =>
                end != "succeed" ? model : depth > 0 ? body.Predict(model) : body.Predict(model).Save());
        }

        private Step Transaction()
        {
            (Step body, bool commits) = (Caller(inTransaction: true), _random.Next(3) > 0);
            return new(
                $"transaction ({body.Text}, {(commits ? "commit" : "roll back")})",
                () => Ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
                {
                    await using IDbContextTransaction transaction = await Ledger.Database.BeginTransactionAsync(System.Data.IsolationLevel.ReadCommitted);
                    await body.Run();
                    if (commits)
                        await transaction.CommitAsync();
                    else
                        Forget();
                }),
                model => commits ? body.Predict(model) : model with { Pending = [] });
        }

        private Step Savepoint(Step body, bool forgets)
        {
            (string name, int end) = ($"point{++_names}", _random.Next(3));
            return new(
                $"savepoint ({body.Text}, {((string[])["roll back", "release", "keep"])[end]})",
                async () =>
                {
                    IDbContextTransaction transaction = Ledger.Database.CurrentTransaction!;
                    await transaction.CreateSavepointAsync(name);
                    await body.Run();
                    await (end == 0 ? transaction.RollbackToSavepointAsync(name) : end == 1 ? transaction.ReleaseSavepointAsync(name) : Task.CompletedTask);
                    if (end == 0 && forgets)
                        Forget();
                },
                model => end > 0 ? body.Predict(model) : forgets ? model with { Pending = [] } : model);
        }

        // An application must do this after a rollback of its own.
        private void Forget()
        {
            Ledger.ChangeTracker.Clear();
            _loaded.Clear();
        }

        // A fault happens once. The command is then repeated, so the model ignores it.
        private Step Fault()
        {
            (bool deadlocks, int calls) = (_random.Next(2) == 0 && !Ledger.Database.IsSqlite(), 0);
            return new(
                deadlocks ? "deadlock" : "transient error",
                () => ++calls > 1 ? Task.CompletedTask : deadlocks ? DeadlockAsync() : throw new TimeoutException(),
                model => model);
        }

        private async Task DeadlockAsync()
        {
            Deadlocks++;
            await Task.WhenAll(Rivals);
            await LockAsync(Ledger, 10, 10);
            Rivals.Add(await Rival.BeginAsync(app, rival => LockAsync(rival, 20, 300), rival => LockAsync(rival, 10, 10)));
            if (Ledger.Database.IsNpgsql())
                await Ledger.Database.ExecuteSqlRawAsync("SET LOCAL deadlock_timeout = 10");
            await LockAsync(Ledger, 20, 20);
            Assert.Fail("The database has not chosen the handler as the victim.");
        }

        private static Task LockAsync(Ledger ledger, int first, int last) => ledger.Accounts
            .Where(each => each.Id >= first && each.Id <= last)
            .ExecuteUpdateAsync(account => account.SetProperty(each => each.Total, each => each.Total + 1));
    }
}
