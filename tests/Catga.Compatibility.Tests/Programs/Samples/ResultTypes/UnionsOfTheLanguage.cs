// A union travels in a command, its reply and a run, and a failure case rolls back, on the leader and on a follower.
// Uses: Works
using Catga.AspNetCore;
using Catga.Cluster;

string database = NewSqlite();
WebApplication leader = await LaunchNodeAsync();
await leader.Services.GetRequiredService<IClusterCoordinator>().WaitForLeadershipAsync();
WebApplication follower = await LaunchNodeAsync();

foreach (WebApplication node in (WebApplication[])[leader, follower])
{
    Pay paid = new(Guid.NewGuid(), new Card("1")), declined = new(Guid.NewGuid(), new Cash());
    foreach (int _ in Enumerable.Range(0, 2))
    {
        Assert.Equal(new Receipt("1"), (await SendAsync(node, paid)).GetValueOrThrow().Value);
        Assert.Equal(new Declined(), (await SendAsync(node, declined)).GetValueOrThrow().Value);
    }

    using HttpClient client = ClientOf(node);
    Assert.Equal(HttpStatusCode.Conflict, (await client.PostAsync("/cash", null)).StatusCode);
}

Guid run = await follower.Jobs().EnqueueAsync(new Pay(Guid.NewGuid(), new Card("2"))).OkAsync();
await follower.EndedAsync(run);
Assert.Equal(["1", "1", "2"], await leader.RowsAsync());

Task<CatgaResult<Payment>> SendAsync(WebApplication node, Pay pay) => InScopeAsync(node, (ISender sender) => sender.SendAsync(pay).AsTask());

Task<WebApplication> LaunchNodeAsync()
{
    WebApplicationBuilder builder = CreateNodeBuilder();
    builder.Services.AddDesk(database).AddCatga().WithDatabase<Desk>();
    WebApplication app = builder.Build();
    app.MapPost("/cash", async (ISender sender) => (await sender.SendAsync(new Pay(Guid.NewGuid(), new Cash()))).ToHttpResult());
    return StartAsync<Desk>(app);
}

record Card(string Number);

record Cash;

union Means(Card, Cash);

record Receipt(string Number);

record Declined : IResultType
{
    public CatgaError? ToError() => CatgaError.Conflict("No cash.");
}

union Payment(Receipt, Declined);

record Pay(Guid MessageId, Means Means) : ICommand<Payment>, IIdentified;

[ForwardToLeader]
class PayHandler(Desk desk) : IRequestHandler<Pay, Payment>
{
    public async ValueTask<CatgaResult<Payment>> HandleAsync(Pay pay, CancellationToken cancellationToken)
    {
        desk.Write(pay.Means is Card { Number: var number } ? number : "cash");
        return pay.Means is Card card ? new Payment(new Receipt(card.Number)) : new Payment(new Declined());
    }
}
