using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Load.Libraries;

/// <summary>
/// Hangfire. By default, it polls for due jobs every 15 seconds, so the interval is set to one second.
/// </summary>
internal sealed class HangfireJobs : IJobLibrary
{
    private readonly IHost _host;

    internal HangfireJobs(string connection, RunRecorder runs)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddSingleton(runs);
        builder.Services.AddHangfire(hangfire => hangfire.UsePostgreSqlStorage(
            storage => storage.UseNpgsqlConnection(connection),
            new PostgreSqlStorageOptions { EnableLongPolling = true }));
        builder.Services.AddHangfireServer(server =>
        {
            server.WorkerCount = 10;
            server.SchedulePollingInterval = TimeSpan.FromSeconds(1);
        });
        _host = builder.Build();
    }

    public Task StartAsync() => _host.StartAsync();

    public async Task StoreAsync(JobRows rows, DateTimeOffset due)
    {
        string id = _host.Services.GetRequiredService<IBackgroundJobClient>()
            .Schedule<WorkJob>(job => job.Run(null!), due);
        await rows.CopyAsync("hangfire.job", $"id = {id}", "id = id * 1000000 + copy");
        await rows.CopyAsync(
            "hangfire.set", $"key = 'schedule' AND value = '{id}'",
            "id = id * 1000000 + copy, value = (value::bigint * 1000000 + copy)::text");
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    public sealed class WorkJob(RunRecorder runs)
    {
        public void Run(PerformContext context) => runs.Note(context.BackgroundJob.Id);
    }
}
