// The start mentions the switch until the program chooses. With version 2, a warning becomes a refusal.
// Release: afc9352
// Uses: Shop
await (await StartWithAsync(inCode: null)).SendAsync(new Forget(Guid.NewGuid()));
await (await StartWithAsync(inCode: 2, "Catga:Defaults=1")).SendAsync(new Forget(Guid.NewGuid()));
foreach (WebApplication strict in new[] { await StartWithAsync(inCode: 2), await StartWithAsync(inCode: null, "Catga:Defaults=2") })
    await Assert.ThrowsAsync<InvalidOperationException>(() => strict.SendAsync(new Forget(Guid.NewGuid())));

Assert.Equal(1, Logged("Information", "Catga:Defaults"));
Assert.Equal(2, Logged("Warning", "Forget", "Catga:Database:RefusesUnsavedChanges"));
Assert.Equal(
    "Catga:Defaults is 3; it must be 1 or 2.",
    (await Assert.ThrowsAsync<InvalidOperationException>(() => StartWithAsync(inCode: null, "Catga:Defaults=3"))).Message);

static Task<WebApplication> StartWithAsync(int? inCode, params string[] settings)
{
    WebApplicationBuilder builder = CreateBuilder(settings);
    builder.Services.AddShop(NewSqlite());
    if (inCode is { } version)
        builder.Services.UseDefaults(version);
    return StartAsync<Shop>(builder.Build());
}

record Forget(Guid MessageId) : ICommand, IIdentified;

[HandledOnce]
class ForgetHandler(Shop shop) : IRequestHandler<Forget>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Forget forget, CancellationToken cancellationToken)
    {
        shop.Add(new Order());
        return Unit.Value;
    }
}
