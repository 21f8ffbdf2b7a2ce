using Hangfire;
using Hangfire.PostgreSql;
using Microsoft.Extensions.DependencyInjection;

namespace Newsletter.Before;

internal sealed class WithHangfire(NewsContext news, IBackgroundJobClient jobs, IRecurringJobManager recurring)
    : INewsletter
{
    internal static void Register(IServiceCollection services, string connection, bool hasServer = true)
    {
        services.AddScoped<INewsletter, WithHangfire>();
        services.AddHangfire(hangfire => hangfire.UsePostgreSqlStorage(
            storage => storage.UseNpgsqlConnection(connection),
            new() { QueuePollInterval = TimeSpan.FromSeconds(0.1) }));
        if (hasServer)
        {
            services.AddHangfireServer(server =>
                (server.Queues, server.WorkerCount, server.SchedulePollingInterval) =
                    (["mails", "default"], 2, TimeSpan.FromSeconds(0.1)));
        }
    }

    internal static void Start(IRecurringJobManager recurring) =>
        recurring.AddOrUpdate<MailJobs>("digest", mails => mails.SendDigestAsync(default), "0 7 1 1 *");

    public async Task<string> SubscribeAsync(string address, TimeSpan askAfter)
    {
        news.Add(new Reader(Guid.NewGuid(), address));
        await news.SaveChangesAsync();
        jobs.Enqueue<MailJobs>(mails => mails.SendAsync(address, "welcome", default));
        return jobs.Schedule<MailJobs>(mails => mails.SendAsync(address, "question", default), askAfter);
    }

    public Task CancelQuestionAsync(string id) => Task.FromResult(jobs.Delete(id));

    public Task SendDigestNowAsync()
    {
        recurring.Trigger("digest");
        return Task.CompletedTask;
    }
}
