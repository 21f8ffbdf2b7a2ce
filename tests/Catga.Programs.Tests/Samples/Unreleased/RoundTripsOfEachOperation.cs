// Counts the round trips to PostgreSQL through a proxy, for the whole life of an operation whose handler adds one row.
// Uses: Works
using Catga.Programs.Tests;

using Gateway gateway = new(await NewPostgresAsync());
WebApplication app = await LaunchAsync(gateway.Connection, "Catga:Defaults=2", "Logging:LogLevel:Default=Warning");
ISender sender = app.Services.GetRequiredService<ISender>();
await UntilAsync("the start is over", () => Count("process/%") >= 3);

await CountAsync("a command", 2, () => sender.SendAsync(new Write()).OkAsync());
Assert.InRange(Count("pg_advisory_xact_lock_shared"), 15, int.MaxValue);
await CountAsync("with an id", 3, () => sender.SendAsync(new WriteOnce(Guid.NewGuid())).OkAsync());
await CountAsync("with a key", 3, () => sender.SendAsync(new WriteInTurn(Guid.NewGuid())).OkAsync());
await CountAsync("enqueued", 5, () => app.Jobs().EnqueueAsync(new Write()).OkAsync(), notifies: true);
await CountAsync("delayed", 6, () => app.Jobs().SendAtAsync(new Write(), DateTimeOffset.UtcNow.AddMilliseconds(100)).OkAsync(), notifies: true);
await CountAsync("enqueued with an id", 8, () => app.Jobs().EnqueueAsync(new Write(), Guid.NewGuid()).OkAsync(), notifies: true);

const int Commands = 800;
gateway.Requests.Clear();
await Parallel.ForAsync(0, Commands, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (_, _) =>
    await app.Jobs().EnqueueAsync(new Write()).OkAsync());
await UntilAsync("all have run", () => Count("COMMIT\0") >= Commands);
Check("enqueued under load", 3, (double)gateway.Requests.Count / Commands);
await app.StopAsync();

int Count(string text) => gateway.Requests.Count(request => request.Contains(text));

// Heartbeats and polls fall into some of the operations, so the lower quartile counts.
async Task CountAsync(string name, int most, Func<Task> operation, bool notifies = false)
{
    List<int> counts = [];
    gateway.Requests.Clear();
    for (int before = 0; counts.Count < 15; before += counts[^1])
    {
        await operation();
        await UntilAsync("its end", () => Count("COMMIT\0") > counts.Count && (!notifies || Count("NOTIFY") > counts.Count));
        counts.Add(gateway.Requests.Count - before);
    }

    Check(name, most, counts.Order().ElementAt(counts.Count / 4));
}

void Check(string name, int most, double count)
{
    TestContext.Current.TestOutputHelper?.WriteLine($"{name}: {count:0.##} round trips");
    Assert.InRange(count, 2, most);
}

record Write : ICommand;

record WriteOnce(Guid MessageId) : ICommand<int>, IIdentified;

record WriteInTurn(Guid Key) : ICommand;

class WriteHandler(Desk desk) : IRequestHandler<Write>, IRequestHandler<WriteOnce, int>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Write request, CancellationToken cancellationToken)
    {
        desk.Write("row");
        return Unit.Value;
    }

    public async ValueTask<CatgaResult<int>> HandleAsync(WriteOnce request, CancellationToken cancellationToken)
    {
        desk.Write("row");
        return 7;
    }
}

[OneAtATime(nameof(WriteInTurn.Key))]
class WriteInTurnHandler(Desk desk) : IRequestHandler<WriteInTurn>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(WriteInTurn request, CancellationToken cancellationToken)
    {
        desk.Write("row");
        return Unit.Value;
    }
}
