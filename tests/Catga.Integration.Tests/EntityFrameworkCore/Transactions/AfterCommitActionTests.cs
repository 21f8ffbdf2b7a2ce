using System.Transactions;
using Catga.Integration.Tests.Applications.Ledgers;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Caching.Memory;

namespace Catga.Integration.Tests.EntityFrameworkCore.Transactions;

/// <summary>
/// A behavior evicts a cache with IAfterCommit. An action runs once the outermost transaction is committed, or never.
/// </summary>
[HandlersOf(typeof(Ledger))]
public sealed class AfterCommitActionTests : ApplicationTest
{
    [Fact]
    public async Task An_action_runs_once_after_the_outermost_commit_or_never()
    {
        using Cases cases = new();
        string database = NewPostgres();
        WebApplication app = await Ledger.StartAsync(database, services => services.AddMemoryCache());
        async Task CheckAsync(string name, Func<Request, Func<string, Task>, Task> run, params string[] expected) => await cases.RunAsync(name, async () =>
        {
            await using Request request = new(app);
            List<string> seen = [];
            await run(request, text =>
            {
                request.Write($"{name} {text}");
                return request.Get<IAfterCommit>().RunAsync(async () => seen.Add(
                    await InScopeAsync(app, (Ledger other) => other.Notes.AnyAsync(note => note.Text == $"{name} {text}")) ? text : "uncommitted")).AsTask();
            });
            Assert.Equal(expected, seen);
        });

        await CheckAsync("A success", (request, write) => request.SendAsync(() => write("one")), "one");
        await CheckAsync("A refusal", (request, write) => request.SendAsync(() => write("one"), refuses: true));
        await CheckAsync("No transaction", (request, write) => write("one"), "uncommitted");
        await CheckAsync("Nested commands", (request, write) => request.SendAsync(async () =>
        {
            await request.SendAsync(() => write("kept"));
            await request.SendAsync(() => write("refused"), refuses: true);
            await write("own");
        }), "kept", "own");
        await CheckAsync("Savepoints of the handler", (request, write) => request.SendAsync(async () =>
        {
            IDbContextTransaction transaction = request.Ledger.Database.CurrentTransaction!;
            await request.SendAsync(() => write("before"));
            await transaction.CreateSavepointAsync("first");
            await request.SendAsync(() => write("undone"));
            await transaction.CreateSavepointAsync("second");
            await request.SendAsync(() => write("also undone"));
            await transaction.RollbackToSavepointAsync("first");
            await write("after");
        }), "before", "after");
        await CheckAsync("A savepoint of the caller", (request, write) => request.Ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction own = await request.Ledger.Database.BeginTransactionAsync();
            await request.SendAsync(() => write("before"));
            request.Ledger.Add(new Account { Id = 1 });
            await Assert.ThrowsAsync<DbUpdateException>(() => request.Ledger.SaveChangesAsync());
            request.Ledger.ChangeTracker.Clear();
            await own.CreateSavepointAsync("trial");
            await request.SendAsync(() => write("undone"));
            request.Write("undone");
            await request.Ledger.SaveChangesAsync();
            await own.RollbackToSavepointAsync("trial");
            await request.SendAsync(() => write("after"));
            await own.CommitAsync();
        }), "before", "after");
        await CheckAsync("Two savepoints of the caller", (request, write) => request.Ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using IDbContextTransaction own = await request.Ledger.Database.BeginTransactionAsync();
            await own.CreateSavepointAsync("first");
            await request.SendAsync(() => write("kept"));
            await own.CreateSavepointAsync("second");
            await request.SendAsync(() => write("undone"));
            await own.CreateSavepointAsync("third");
            await own.RollbackToSavepointAsync("second");
            await request.SendAsync(() => write("after"));
            own.Commit();
        }), "kept", "after");
        int attempts = 0;
        await CheckAsync("A retry", (request, write) => request.SendAsync(async () =>
        {
            await write($"attempt {++attempts}");
            if (attempts == 1)
                throw new TimeoutException();
        }), "attempt 2");
        await CheckAsync("An action that fails", async (request, write) =>
        {
            Assert.True(await request.SendAsync(async () =>
            {
                await request.Get<IAfterCommit>().RunAsync(() => throw new FormatException("The cache is down."));
                await write("one");
            }));
            Assert.Equal(1, Logged("Error", "IAfterCommit", "The cache is down."));
        }, "one");
        foreach (bool commits in new[] { true, false })
        {
            await CheckAsync($"A transaction of the caller ({commits})", (request, write) => request.Ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                await using IDbContextTransaction own = await request.Ledger.Database.BeginTransactionAsync();
                await request.SendAsync(() => write("one"));
                await (commits ? own.CommitAsync() : own.RollbackAsync());
            }), commits ? ["one"] : []);
            await CheckAsync($"A scope of the caller ({commits})", (request, write) => request.Ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                using TransactionScope own = new(TransactionScopeAsyncFlowOption.Enabled);
                await request.SendAsync(() => write("one"));
                if (commits)
                    own.Complete();
            }), commits ? ["one"] : []);
        }

        await cases.RunAsync("A behavior that evicts an entry after the commit", async () =>
        {
            await using Request request = new(app);
            request.Get<IMemoryCache>().Set("prices", 1);
            await request.SendAsync(new SetPrice());
            Assert.Null(request.Get<IMemoryCache>().Get("prices"));
        });
    }

    internal sealed record SetPrice : ICommand;

    [PipelineBehavior(typeof(Evicting<,>))]
    internal sealed class SetPriceHandler : IRequestHandler<SetPrice>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(SetPrice command, CancellationToken cancellationToken) => Unit.Value;
    }

    internal sealed class Evicting<TRequest, TResponse>(IMemoryCache cache, IAfterCommit afterCommit) : IPipelineBehavior<TRequest, TResponse>
    {
        public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
            TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse>
        {
            CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken);
            await afterCommit.RunAsync(async () => cache.Remove("prices"));
            return result;
        }
    }
}
