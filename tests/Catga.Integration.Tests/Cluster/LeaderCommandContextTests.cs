using System.Transactions;
using Catga.Cluster;
using Catga.Integration.Tests.Applications.Ledgers;
using Catga.Integration.Tests.Applications.Seats;
using static Catga.Integration.Tests.Applications.Seats.Scripts;

namespace Catga.Integration.Tests.Cluster;

/// <summary>
/// A [ForwardToLeader] command has its own context on every node. Each node refuses a send where that matters.
/// </summary>
public sealed class LeaderCommandContextTests : ScriptTest
{
    [Fact]
    public async Task A_command_for_the_leader_has_its_own_context_on_every_node()
    {
        using Cases cases = new();
        (string Code, string Name, Func<Request, Task> Send)[] senders =
        [
            ("CATGA7907", "a handler that fails", request => request.SendAsync(() => request.SendAsync(new AddNote("order")), refuses: true)),
            ("CATGA7907", "a behavior", request => request.SendAsync(new Inside(() => Task.CompletedTask, _ => request.SendAsync(new AddNote("order"))))),
            ("CATGA7907", "a caller's transaction", request => request.InTransactionAsync(_ => request.SendAsync(new AddNote("order")))),
            ("CATGA7907", "a TransactionScope", request => request.Ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
            {
                using TransactionScope scope = new(TransactionScopeAsyncFlowOption.Enabled);
                await request.SendAsync(new AddNote("order"));
            })),
            ("CATGA7907", "unsaved changes", request =>
            {
                request.Write("pending");
                return request.SendAsync(new AddNote("order"));
            }),
            ("CATGA7907", "a pending domain event", async request =>
            {
                (await request.LoadSeatAsync()).Events.Add(new Noted("pending"));
                await request.SendAsync(new AddNote("order"));
            }),
            ("CATGA7907", "a tracked entity", async request => await request.SendAsync(new Move([new(await request.LoadSeatAsync())]))),
        ];

        // Each node refuses each of these sends. Code that is the same on all nodes still runs.
        string database = NewPostgres();
        WebApplication leader = await StartReplicaAsync(database);
        foreach (WebApplication node in (WebApplication[])[leader, await StartReplicaAsync(database, beside: leader)])
        {
            string role = node == leader ? "leader" : "follower";
            foreach ((string code, string name, Func<Request, Task> send) in senders)
            {
                await cases.RunAsync($"Refused on the {role}: {name}", async () =>
                {
                    await using Request request = await node.BeginAsync();
                    Assert.StartsWith($"{code}: ", (await Assert.ThrowsAsync<InvalidOperationException>(() => send(request))).Message);
                    Assert.Empty(await request.ReadNotesAsync());
                });
            }

            Task AllowAsync(string name, Func<Request, Task> send, params string[] notes) => cases.RunAsync($"Allowed on the {role}: {name}", async () =>
            {
                await using Request request = await node.BeginAsync();
                await send(request);
                await UntilAsync("the events", () => request.Get<Heard>().Count >= notes.Length);
                Assert.Equal(notes, await request.ReadHeardAsync());
                Assert.Equal(notes, await request.ReadNotesAsync());
            });

            await AllowAsync("a plain send", request => request.SendAsync(new AddNote("order")), "order");
            await AllowAsync("parallel sends", request => Task.WhenAll("abc".Select(text => request.SendAsync(new AddNote($"{text}")))), "a", "b", "c");
            await AllowAsync("a sender on the leader", request => request.SendAsync(new Checkout(Fails: false)), "order");
            await AllowAsync("a sender on the leader that fails", request => request.SendAsync(new Checkout(Fails: true)));
            await AllowAsync("a query without a database", request => request.SendAsync(() => request.SendAsync(new Ping())));
            await AllowAsync(
                "a send after the commit",
                request => request.SendAsync(() => request.Get<IAfterCommit>().RunAsync(() => request.SendAsync(new AddNote("order"))).AsTask()),
                "order");
            await AllowAsync("an enqueued command", request => request.SendAsync(() => request.Jobs.EnqueueAsync(new AddNote("order")).AsTask()), "order");
            await AllowAsync("an entity that no context tracks", request => request.SendAsync(new Move([new(new())])));
            await AllowAsync("a handler that changes its sender's row", async request =>
            {
                Seat seat = await request.LoadSeatAsync();
                await request.SendAsync(new Book());
                Assert.NotEqual("ann", seat.Holder);
                Assert.Equal("ann", (await request.Ledger.Set<Seat>().AsNoTracking().SingleAsync(each => each.Id == 1)).Holder);
            });
            await AllowAsync("a query that leaves changes", async request =>
            {
                await request.SendAsync(new Forget());
                await request.Ledger.SaveChangesAsync();
            });
        }

        // A single node gives the same refusals.
        WebApplication single = await StartReplicaAsync(NewSqlite());
        await using (Request request = await single.BeginAsync())
            Assert.StartsWith("CATGA7907: ", (await Assert.ThrowsAsync<InvalidOperationException>(() => senders[0].Send(request))).Message);
    }

    internal sealed record Checkout(bool Fails) : ICommand;

    internal sealed record Book : ICommand;

    internal sealed record Forget : IQuery<int>;

    internal sealed record Move(List<Trip> Trips) : ICommand;

    internal sealed record Trip(Seat Seat);

    internal sealed record Ping : IQuery<int>;

    [ForwardToLeader]
    internal sealed class LeaderHandler(Ledger ledger, ISender sender) : IRequestHandler<Checkout>, IRequestHandler<Book>, IRequestHandler<Move>, IRequestHandler<Forget, int>
    {
        public async ValueTask<CatgaResult<int>> HandleAsync(Forget forget, CancellationToken cancellationToken) =>
            ledger.Add(new Note { Text = "unsaved" }).Entity.Id;

        public async ValueTask<CatgaResult<Unit>> HandleAsync(Checkout checkout, CancellationToken cancellationToken)
        {
            await sender.SendAsync(new AddNote("order"), cancellationToken).ThrowIfFailedAsync();
            return checkout.Fails ? CatgaError.Conflict("The card is declined.") : Unit.Value;
        }

        public async ValueTask<CatgaResult<Unit>> HandleAsync(Book book, CancellationToken cancellationToken)
        {
            (await ledger.FindAsync<Seat>([1], cancellationToken))!.Holder = "ann";
            return Unit.Value;
        }

        public async ValueTask<CatgaResult<Unit>> HandleAsync(Move move, CancellationToken cancellationToken) => Unit.Value;
    }

    [ForwardToLeader]
    internal sealed class PingHandler(Heard heard) : IRequestHandler<Ping, int>
    {
        public async ValueTask<CatgaResult<int>> HandleAsync(Ping ping, CancellationToken cancellationToken) => heard.Count;
    }
}
