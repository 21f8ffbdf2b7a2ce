using Hangfire;
using Hangfire.PostgreSql;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Load.Queues;

/// <summary>Hangfire with notifications. It ends a job in another transaction than that of the job's changes.</summary>
internal sealed class HangfireQueue : IQueueLibrary
{
    private readonly IHost _host;
    private readonly string _connection;

    internal HangfireQueue(string connection, Tally tally)
    {
        HostApplicationBuilder builder = QueueHosts.Create(tally);
        builder.Services.AddDbContextPool<ReceiptContext>(options => options.UseNpgsql(connection));
        builder.Services.AddHangfire(hangfire => hangfire.UsePostgreSqlStorage(
            storage => storage.UseNpgsqlConnection(connection),
            new PostgreSqlStorageOptions { EnableLongPolling = true }));
        builder.Services.AddHangfireServer(server => server.WorkerCount = QueueHosts.Workers);
        (_host, _connection) = (builder.Build(), connection);
    }

    public async Task StartAsync()
    {
        await QueueHosts.CreateReceiptsAsync(_connection);
        await _host.StartAsync();
    }

    // The call blocks its thread.
    public Task EnqueueAsync(int number) => Task.Run(
        () =>
            _host.Services.GetRequiredService<IBackgroundJobClient>().Enqueue<ReceiptJob>(job => job.RunAsync(number)));

    public ValueTask DisposeAsync() => _host.EndAsync();

    public sealed class ReceiptJob(ReceiptContext context, Tally tally)
    {
        public Task RunAsync(int number)
        {
            tally.Handle(context, number);
            return context.SaveChangesAsync();
        }
    }
}
