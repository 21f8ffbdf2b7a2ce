using System.Diagnostics;
using Catga;
using Catga.Jobs;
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
if (builder.Configuration.GetValue<bool>("HasNotices"))
    builder.Services.AddNotificationHandler<Notice, NoticeHandler>();
if (builder.Configuration.GetValue<bool>("HasArchive"))
    builder.Services.AddNotificationHandler<Notice, ArchiveHandler>().AddNotificationHandler<Parcel, ArchiveHandler>();

using IHost host = builder.Build();
if (builder.Configuration.GetValue<int?>("Enqueues") is { } count)
{
    long start = Stopwatch.GetTimestamp();
    CatgaResult<IReadOnlyList<Guid>> ids = await host.Services.GetRequiredService<IJobScheduler>()
        .EnqueueManyAsync(Enumerable.Range(0, count).Select(number => new Book($"{number}")));
    Console.WriteLine($"Ended after {Stopwatch.GetElapsedTime(start).TotalSeconds:0.0} s: {ids.Error?.ToString() ?? "stored"}");
    return;
}

await host.RunAsync();

// The handlers take some time, so that faults hit them in the middle.
async Task WorkAsync(Call call)
{
    if (reads)
    {
        Console.WriteLine("A handler begins.");
        await call.Services.GetRequiredService<WorkContext>().Set<Effect>().AnyAsync(call.Cancelled);
    }

    if (builder.Configuration.GetValue<bool>("LogsStarts"))
        Console.WriteLine($"Start at {Stopwatch.GetTimestamp()}");

    using PeriodicTimer work = new(duration);
    await work.WaitForNextTickAsync(call.Cancelled);
}
