// The start names each option that decides between two releases. With the options, it is silent, and they apply.
// Release: afc9352
// Uses: Shop
// Uses: TenantMediator
string[] options = ["Catga:Events:RetriesAllHandlers", "Catga:Events:UsesMediator", "Catga:Events:UsesAttributes"];

Assert.Equal(["bill in a transaction", "count for north", "mail", "count for north", "mail"], await RunAsync([]));
Assert.Equal(["bill", "count for nobody", "mail", "mail"], await RunAsync([.. options.Select(name => $"{name}=false")]));
Assert.All(options, name => Assert.Equal(1, Logged("Warning", name)));

static async Task<List<string>> RunAsync(string[] settings)
{
    List<string> calls = [];
    WebApplicationBuilder builder = CreateBuilder(settings);
    builder.Services.AddShop(NewSqlite()).AddScoped<Tenant>().AddScoped<IMediator, TenantMediator>().AddSingleton(calls);
    await (await StartAsync<Shop>(builder.Build())).DeliverAsync(new Placed());
    return calls;
}

record Placed : INotification;

record Pay : ICommand;

[Transactional]
class Bill(Shop shop, List<string> calls) : INotificationHandler<Placed>, IRequestHandler<Pay>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Pay pay, CancellationToken cancellationToken) => Unit.Value;

    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) =>
        calls.Add(shop.Database.CurrentTransaction is null ? "bill" : "bill in a transaction");
}

class Count(Tenant tenant, List<string> calls) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) =>
        calls.Add($"count for {tenant.Name ?? "nobody"}");
}

class Mail(ReceivedMessage message, List<string> calls) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        calls.Add("mail");
        ArgumentOutOfRangeException.ThrowIfEqual(message.Attempt, 1);
    }
}
