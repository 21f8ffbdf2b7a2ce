using Catga;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using WorkNode;

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
TimeSpan duration = builder.Configuration.GetValue<TimeSpan>("Duration");
bool reads = builder.Configuration.GetValue<bool>("Reads");
builder.Services
    .AddSingleton(new Script(builder.Configuration["Name"]!) { Act = WorkAsync })
    .AddWorkshop(builder.Configuration.GetConnectionString("Work")!);
if (builder.Configuration.GetValue<bool>("HasParcels"))
    builder.Services.AddNotificationHandler<Hopeless, HopelessHandler>().AddNotificationHandler<Parcel, ParcelHandler>();

using IHost host = builder.Build();
await host.RunAsync();

// The handlers take some time, so that faults hit them in the middle.
async Task WorkAsync(Call call)
{
    if (reads)
    {
        Console.WriteLine("A handler begins.");
        await call.Services.GetRequiredService<WorkContext>().Set<Effect>().AnyAsync(call.Cancelled);
    }

    using PeriodicTimer work = new(duration);
    await work.WaitForNextTickAsync(call.Cancelled);
}
