// With the replicated store, each command is for the leader. On one node, it keeps its sender's scope, run and opt-outs.
using Catga.Jobs;
using Catga.Service;
using Catga.Store;

foreach (bool hasContext in (bool[])[false, true])
{
    WebApplicationBuilder builder = CreateNodeBuilder($"Cluster:PersistentStatePath={NewFolder()}");
    builder.Services.AddScoped<Customer>().AddSingleton<Calls>().AddCatga().WithReplicatedStore();
    if (hasContext)
        builder.Services.AddDbContext<DbContext>(options => options.UseSqlite(NewSqlite()));
    WebApplication app = await StartAsync(builder.Build());
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();
    Calls calls = app.Services.GetRequiredService<Calls>();
    Guid id = Guid.NewGuid();

    scope.ServiceProvider.GetRequiredService<Customer>().Name = "north";
    if (!hasContext)
        Assert.Equal("north pays 12", (await sender.SendAsync(new Quote(10))).Value);

    foreach (IRequest<int> request in (IRequest<int>[])[new Tick(id), new Poll(id), new Knock(id, MayBeRepeated: false)])
        Assert.NotEqual((await sender.SendAsync(request)).Value, (await sender.SendAsync(request)).Value);
    Assert.Equal((await sender.SendAsync(new Knock(id, true))).Value, (await sender.SendAsync(new Knock(id, true))).Value);

    (await scope.ServiceProvider.GetRequiredService<IJobScheduler>().EnqueueAsync(new Outer(), id)).GetValueOrThrow();
    Assert.Equal(id, await calls.Run.Task);
}

class Customer
{
    public string? Name { get; set; }
}

class Calls : ConcurrentBag<object>
{
    public TaskCompletionSource<Guid?> Run { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ValueTask<CatgaResult<int>> AddAsync(object request)
    {
        Add(request);
        return new(Count);
    }
}

record Quote(int Price) : ICommand<string>;

record Tick(Guid MessageId) : ICommand<int>, IIdentified;

record Poll(Guid MessageId) : IQuery<int>, IIdentified;

record Knock(Guid MessageId, bool MayBeRepeated) : ICommand<int>, IIdentified;

record Outer : ICommand;

record Inner : ICommand;

class Tax : IPipelineBehavior<Quote, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync<TNext>(Quote quote, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<Quote, string> => next.InvokeAsync(new(quote.Price + 2), cancellationToken);
}

[PipelineBehavior(typeof(Tax), Order = BehaviorOrder.Forward - 1)]
class QuoteHandler(Customer customer) : IRequestHandler<Quote, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Quote quote, CancellationToken cancellationToken) => new($"{customer.Name} pays {quote.Price}");
}

[NotHandledOnce]
class TickHandler(Calls calls) : IRequestHandler<Tick, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(Tick tick, CancellationToken cancellationToken) => calls.AddAsync(tick);
}

[NotTransactional]
[Catga.Cluster.ForwardToLeader]
class PollHandler(Calls calls) : IRequestHandler<Poll, int>, IRequestHandler<Knock, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(Poll poll, CancellationToken cancellationToken) => calls.AddAsync(poll);

    public ValueTask<CatgaResult<int>> HandleAsync(Knock knock, CancellationToken cancellationToken) => calls.AddAsync(knock);
}

[Background]
[NotTransactional]
class OuterHandler(ISender sender) : IRequestHandler<Outer>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Outer outer, CancellationToken cancellationToken) => sender.SendAsync(new Inner(), cancellationToken);
}

class InnerHandler(CurrentRun run, IStoreTransaction store, Calls calls) : IRequestHandler<Inner>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Inner inner, CancellationToken cancellationToken)
    {
        store.Put("inner", true);
        calls.Run.SetResult(run.Id);
        return new(Unit.Value);
    }
}
