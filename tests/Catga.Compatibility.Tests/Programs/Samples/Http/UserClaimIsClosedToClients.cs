// A client never sets a claim: the endpoint ignores its value, or the application does not start.
// Uses: Logins
WebApplication app = CreateBuilder().WithDatabase().BuildWithLogins();
app.MapPost<Greet>("/greet");
app.MapPost<Enter>("/enter");
Assert.Contains("Enter.Badge", Assert.Throws<InvalidOperationException>(() => app.MapPost<Batch>("/batch")).Message);
await StartAsync<Office>(app);
Assert.Equal("nobody", await app.PostAsync("/greet?user=eve", body: new { user = "eve" }));
Assert.Equal("ann", await app.PostAsync("/greet?user=eve", "ann", body: new { user = "eve" }));
Assert.Equal("403", await app.PostAsync("/enter", "ann", body: new { badge = "gold" }));

WebApplication open = CreateBuilder().WithDatabase().Build();
open.MapPost("/own", (Enter enter) => enter.Badge);
Assert.Contains("Enter.Badge", (await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync<Office>(open))).Message);

record Greet : ICommand<string>
{
    [FromUserClaim]
    public string? User { get; init; }
}

record Enter([FromUserClaim("badge")] string Badge) : ICommand<Guid>;

record Batch(List<Enter> Entries) : ICommand<Guid>;

class EnterHandler : Tickets<Enter>;

class BatchHandler : Tickets<Batch>;

class GreetHandler : IRequestHandler<Greet, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(Greet request, CancellationToken cancellationToken) => new(request.User ?? "nobody");
}
