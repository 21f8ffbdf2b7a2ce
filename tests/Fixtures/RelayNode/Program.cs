using Catga;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Service;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RelayNode;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddSingleton<IMessageBus, FileBus>();
if (builder.Configuration.GetConnectionString("Shop") is { } connection)
{
    builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(connection));
    builder.Services.AddCatga().WithDatabase<ShopContext>().UseLeader().AddOutboxProcessor<PollingRelay>();
}
else
{
    builder.Services.AddCatga().WithReplicatedStore().AddOutboxProcessor<PollingRelay>();
}

await using WebApplication app = builder.Build();
await using (AsyncServiceScope scope = app.Services.CreateAsyncScope())
{
    if (scope.ServiceProvider.GetService<ShopContext>() is { } shop)
        await shop.Database.EnsureCreatedAsync();
}

app.MapPost("/numbers/{number}/{id}", async (int number, Guid id, ISender sender) =>
    (await sender.SendAsync(new Announce(id, number))).ToHttpResult());
app.MapGet("/leads", (IClusterCoordinator cluster) => cluster.IsLeader);
app.MapGet("/term", (IClusterCoordinator cluster) => cluster.Status.Term);
app.MapGet("/outbox", (IOutboxOperations outbox, CancellationToken cancellationToken) => outbox.GetStatusAsync(cancellationToken));
await app.RunAsync();
