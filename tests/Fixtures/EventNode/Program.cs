using Catga;
using Catga.AspNetCore;
using Catga.Service;
using EventNode;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
string? database = builder.Configuration.GetConnectionString("Effects");
builder.Services.AddCatga();
if (database is null)
{
    builder.Services.AddScoped<IEffects, StoredEffects>().WithReplicatedStore();
}
else
{
    builder.Services.AddDbContext<EffectContext>(options => options.UseNpgsql(database));
    builder.Services.AddScoped<IEffects, DatabaseEffects>().WithDatabase<EffectContext>();
}

if (builder.Configuration.GetConnectionString("RabbitMq") is not null)
    builder.Services.UseRabbitMq();

await using WebApplication app = builder.Build();
if (database is not null && builder.Configuration.GetValue<bool>("CreatesTables"))
{
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<EffectContext>().Database.EnsureCreatedAsync();
}

app.MapPost("/orders/{id}", async (Guid id, ISender sender) => (await sender.SendAsync(new Place(id))).ToHttpResult());
app.MapGet("/effects", async (ISender sender) => (await sender.SendAsync(new ReadEffects())).ToHttpResult());
await app.RunAsync();
