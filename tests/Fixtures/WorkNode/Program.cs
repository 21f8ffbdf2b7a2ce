using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using WorkNode;

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
TimeSpan duration = builder.Configuration.GetValue<TimeSpan>("Duration");
builder.Services
    .AddSingleton(new Script(builder.Configuration["Name"]!) { Act = call => Task.Delay(duration, call.Cancelled) })
    .AddWorkshop(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Work")));
using IHost host = builder.Build();
await host.RunAsync();
