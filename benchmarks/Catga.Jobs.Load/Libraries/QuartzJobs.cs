using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using Quartz;

namespace Catga.Jobs.Load.Libraries;

/// <summary>Quartz.NET as a cluster, so that a job does not run on every replica.</summary>
internal sealed class QuartzJobs : IJobLibrary
{
    private static readonly JobKey Key = new("work");

    private readonly IHost _host;

    internal QuartzJobs(string connection, RunRecorder runs)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        builder.Services.AddSingleton(runs);
        builder.Services.AddQuartz(quartz =>
        {
            quartz.UseDefaultThreadPool(maxConcurrency: 10);
            quartz.UsePersistentStore(store =>
            {
                store.UsePostgres(NpgsqlFactory.Instance, connection);
                store.ProvisionSchema();
                store.UseClustering();
            });
        });
        builder.Services.AddQuartzHostedService();
        _host = builder.Build();
    }

    public async Task StartAsync()
    {
        await _host.StartAsync();
        IScheduler scheduler = await GetSchedulerAsync();
        await scheduler.AddJob(
            JobBuilder.Create<WorkJob>().WithIdentity(Key).StoreDurably().Build(), AddJobOptions.Replacing);
    }

    public async Task StoreAsync(JobRows rows, DateTimeOffset due)
    {
        string name = $"{Guid.NewGuid()}";
        IScheduler scheduler = await GetSchedulerAsync();
        await scheduler.ScheduleJob(TriggerBuilder.Create().ForJob(Key).WithIdentity(name).StartAt(due).Build());
        foreach (string table in (string[])["qrtz_triggers", "qrtz_simple_triggers"])
            await rows.CopyAsync(table, $"trigger_name = '{name}'", "trigger_name = trigger_name || '-' || copy");
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    private async Task<IScheduler> GetSchedulerAsync() =>
        await _host.Services.GetRequiredService<ISchedulerFactory>().GetScheduler();

    private sealed class WorkJob(RunRecorder runs) : IJob
    {
        public ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default)
        {
            runs.Note(context.Trigger.Key.Name);
            return default;
        }
    }
}
