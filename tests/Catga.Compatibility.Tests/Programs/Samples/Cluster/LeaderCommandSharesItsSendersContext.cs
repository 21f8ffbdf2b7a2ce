// Only the leader runs a [ForwardToLeader] command with its sender's context. Each node reports where that matters.
// Release: 2f4a496
// Uses: Cases
// Uses: Ledger
// Uses: Scripts
using System.Transactions;
using Catga.Cluster;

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
    ("CATGA7908", "unsaved changes", request =>
    {
        request.Write("pending");
        return request.SendAsync(new AddNote("order"));
    }),
    ("CATGA7908", "a pending domain event", async request =>
    {
        (await request.LoadSeatAsync()).Events.Add(new Noted("pending"));
        await request.SendAsync(new AddNote("order"));
    }),
];

// As errors, the warnings refuse each send on each node. Code that is the same on all nodes still runs.
string database = await NewPostgresAsync();
string[] strict = ["Catga:WarningsAsErrors=CATGA7907;CATGA7908"];
WebApplication leader = await StartReplicaAsync(database, strict);
foreach (WebApplication node in (WebApplication[])[leader, await StartReplicaAsync(database, strict, leader)])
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

    foreach (IRequest<int> save in (IRequest<int>[])[new SaveCommand(), new SaveQuery()])
    {
        await cases.RunAsync($"Refused on the {role}: {save} finds its open context indirectly", async () =>
        {
            await using Request request = await node.BeginAsync();
            await request.Ledger.Database.OpenConnectionAsync();
            request.Write("pending");
            Exception refused = await Assert.ThrowsAsync<InvalidOperationException>(() => request.Get<ISender>().SendAsync(save).AsTask());
            Assert.StartsWith("CATGA7908: ", refused.Message);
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
}

Assert.Equal(0, Logged("CATGA7907") + Logged("CATGA7908") + Logged("CATGA7909"));
Assert.Equal(2, Logged("Warning: CATGA7910: These [ForwardToLeader] requests contain entities: Move (Seat)."));

// By default, a single node already warns, and the command behaves as before.
WebApplication single = await StartReplicaAsync(await NewPostgresAsync());
foreach ((string code, string name, Func<Request, Task> send) in senders)
{
    await cases.RunAsync($"Reported on a single node: {name}", async () =>
    {
        await using Request request = await single.BeginAsync();
        await send(request);
        Assert.Equal(1, Logged($"Warning: {code}: ", "AddNote"));
    });
}

await using (Request request = await single.BeginAsync())
{
    await request.LoadSeatAsync();
    await request.SendAsync(new AddNote("unrelated"));
    Assert.Equal(0, Logged("CATGA7909"));
    await request.SendAsync(new Book());
    Assert.Equal(1, Logged("Warning: CATGA7909: Book changes a Seat"));
    await request.SendAsync(new Forget());
    Assert.Equal(1, Logged("Warning: CATGA7909: Forget leaves unsaved changes"));
}

Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => StartReplicaAsync(NewSqlite(), ["Catga:WarningsAsErrors=CATGA7910"]));
Assert.StartsWith("CATGA7910: ", refusal.Message);

record Checkout(bool Fails) : ICommand;

record Book : ICommand;

record Forget : IQuery<int>;

record Move(List<Trip> Trips) : ICommand;

record Trip(Seat Seat);

record Ping : IQuery<int>;

record SaveCommand : ICommand<int>;

record SaveQuery : IQuery<int>;

[ForwardToLeader]
[NotTransactional]
class IndirectHandler(IServiceProvider services) : IRequestHandler<SaveCommand, int>, IRequestHandler<SaveQuery, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(SaveCommand save, CancellationToken cancellationToken) =>
        await services.GetRequiredService<Ledger>().SaveChangesAsync(cancellationToken);

    public ValueTask<CatgaResult<int>> HandleAsync(SaveQuery save, CancellationToken cancellationToken) =>
        HandleAsync(new SaveCommand(), cancellationToken);
}

[ForwardToLeader]
class LeaderHandler(Ledger ledger, ISender sender) : IRequestHandler<Checkout>, IRequestHandler<Book>, IRequestHandler<Move>, IRequestHandler<Forget, int>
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
class PingHandler(Heard heard) : IRequestHandler<Ping, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(Ping ping, CancellationToken cancellationToken) => heard.Count;
}
