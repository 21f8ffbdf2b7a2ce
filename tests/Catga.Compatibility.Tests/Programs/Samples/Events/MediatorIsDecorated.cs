// A decorator of IMediator sets the tenant. A stored event bypasses it, and each handler runs once.
// Uses: TenantMediator
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite()).AddScoped<Tenant>().AddScoped<IMediator, TenantMediator>().AddSingleton(new List<string>());
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.DeliverAsync(new Placed());

Assert.Equal(["bill ", "mail "], app.Services.GetRequiredService<List<string>>().Order());

record Placed : INotification;

[Transactional]
class Bill(Tenant tenant, List<string> calls) : INotificationHandler<Placed>
{
    private readonly string? _tenant = tenant.Name;

    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => calls.Add($"bill {_tenant}");
}

class Mail(Tenant tenant, List<string> calls) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => calls.Add($"mail {tenant.Name}");
}
