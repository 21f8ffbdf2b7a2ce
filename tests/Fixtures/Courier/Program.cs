using Catga;
using Catga.Cluster.DependencyInjection;
using Catga.Service;
using Courier;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
ConfigurationManager settings = builder.Configuration;
Replica replica = new(settings["Cluster:NodeId"]!);
settings[$"Catga:Jobs:QueueLimits:{Replica.OtherThan(replica.Name)}"] = "0";
builder.Logging.AddFilter("Microsoft", LogLevel.Warning);
builder.WebHost.UseUrls(settings["Cluster:LocalNodeEndpoint"]!);
builder.Services.AddDbContext<CourierContext>(options => options.UseNpgsql(settings["Database"]));
builder.Services.AddCatga().WithDatabase<CourierContext>().UseLeader();
builder.Services.AddSingleton(replica).AddScoped<Journal>().AddScoped<Tours>();
builder.Services.AddKeyClaims<Van>().AddHostedService<VanClaim>();
builder.Services.AddSingleton<Breakdown>();

await using WebApplication app = builder.Build();
if (settings.GetValue<bool>("CreatesTables"))
{
    await using AsyncServiceScope scope = app.Services.CreateAsyncScope();
    await scope.ServiceProvider.GetRequiredService<CourierContext>().Database.EnsureCreatedAsync();
}

app.MapCourier();
app.MapBreakdowns();
await app.RunAsync();
