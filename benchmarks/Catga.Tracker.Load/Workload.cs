using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.Tracker.Load;

/// <summary>Adds rows one at a time to a context that tracks some. Each method returns its CPU time in ms.</summary>
internal sealed record Workload(int Commands, bool IsNested, int Tracked, int Bytes)
{
    private string Name { get; } = new('a', Bytes);

    internal async Task<double> SendAsync(IServiceProvider services)
    {
        await using AsyncServiceScope scope = services.CreateAsyncScope();
        ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();
        return await MeasureAsync(scope.ServiceProvider.GetRequiredService<Catalog>(), async () =>
        {
            if (IsNested)
                (await sender.SendAsync(new Import(Commands, Name))).GetValueOrThrow();
            for (int index = 0; index < Commands && !IsNested; index++)
                (await sender.SendAsync(new AddProduct(Name))).GetValueOrThrow();
        });
    }

    internal async Task<double> SaveAsync(DbContextOptions<Catalog> options)
    {
        await using Catalog catalog = new(options);
        return await MeasureAsync(catalog, async () =>
        {
            await using IDbContextTransaction? transaction =
                IsNested ? await catalog.Database.BeginTransactionAsync() : null;
            for (int index = 0; index < Commands; index++)
            {
                catalog.Add(new Product { Name = Name });
                await catalog.SaveChangesAsync();
            }

            await (transaction?.CommitAsync() ?? Task.CompletedTask);
        });
    }

    private async Task<double> MeasureAsync(Catalog catalog, Func<Task> work)
    {
        catalog.AttachRange(Enumerable.Range(1, Tracked).Select(id => new Product { Id = -id, Name = Name }));
        GC.Collect();
        TimeSpan before = Environment.CpuUsage.TotalTime;
        await work();
        return (Environment.CpuUsage.TotalTime - before).TotalMilliseconds;
    }
}
