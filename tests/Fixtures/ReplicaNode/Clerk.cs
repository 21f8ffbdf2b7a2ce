using Catga;
using Catga.Cluster;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ReplicaNode;

/// <summary>A singleton task that numbers invoices. It ignores its token between the read and the write.</summary>
internal abstract class Clerk(IServiceProvider services)
    : SingletonTaskRunner(services.GetRequiredService<IClusterCoordinator>(), services.GetRequiredService<ILogger<Clerk>>())
{
    // Most pauses of the process begin in this time.
    private static readonly TimeSpan TimeAfterRead = TimeSpan.FromMilliseconds(100);

    protected override string TaskName => GetType().Name;

    protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(TimeAfterRead);
        while (!cancellationToken.IsCancellationRequested)
        {
            await using AsyncServiceScope scope = services.CreateAsyncScope();
            int number = await ReadLastAsync(scope.ServiceProvider) + 1;
            await timer.WaitForNextTickAsync(CancellationToken.None);
            try
            {
                await WriteAsync(scope.ServiceProvider, new(TaskName, number));
            }
            catch (CatgaException refusal) when (refusal.Error.Code == CatgaErrorCodes.Fenced)
            {
                await Console.Out.WriteLineAsync($"{TaskName} is fenced", CancellationToken.None);
            }
        }
    }

    protected virtual async Task<int> ReadLastAsync(IServiceProvider scope) =>
        await scope.GetRequiredService<SaleContext>().Invoices
            .Where(invoice => invoice.Series == TaskName).MaxAsync(invoice => (int?)invoice.Number) ?? 0;

    protected abstract Task WriteAsync(IServiceProvider scope, IssueInvoice invoice);
}

internal sealed class SavingClerk(IServiceProvider services) : Clerk(services)
{
    protected override Task WriteAsync(IServiceProvider scope, IssueInvoice invoice)
    {
        SaleContext database = scope.GetRequiredService<SaleContext>();
        database.Invoices.Add(new Invoice { Series = invoice.Series, Number = invoice.Number });
        return database.SaveChangesAsync();
    }
}

internal sealed class SendingClerk(IServiceProvider services) : Clerk(services)
{
    protected override async Task WriteAsync(IServiceProvider scope, IssueInvoice invoice) =>
        (await scope.GetRequiredService<ISender>().SendAsync(invoice)).GetValueOrThrow();
}

internal sealed class EnqueuingClerk(IServiceProvider services) : Clerk(services)
{
    // An enqueued invoice has its number already, so wait until it is stored.
    protected override async Task<int> ReadLastAsync(IServiceProvider scope)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(10));
        IJobScheduler jobs = scope.GetRequiredService<IJobScheduler>();
        while ((await jobs.ReadQueuesAsync()).GetValueOrThrow().Any(queue => queue.Waiting + queue.Running > 0))
            await timer.WaitForNextTickAsync();
        return await base.ReadLastAsync(scope);
    }

    protected override async Task WriteAsync(IServiceProvider scope, IssueInvoice invoice) =>
        (await scope.GetRequiredService<IJobScheduler>().EnqueueAsync(invoice)).GetValueOrThrow();
}
