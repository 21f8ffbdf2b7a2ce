using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using WorkNode;

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
TimeSpan duration = builder.Configuration.GetValue<TimeSpan>("Duration");
builder.Services
    .AddSingleton(new Script(builder.Configuration["Name"]!) { Act = WorkAsync })
    .AddWorkshop(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Work")));
using IHost host = builder.Build();
await host.RunAsync();

// The handlers take some time, so that faults hit them in the middle.
async Task WorkAsync(Call call)
{
    using PeriodicTimer work = new(duration);
    await work.WaitForNextTickAsync(call.Cancelled);
}
