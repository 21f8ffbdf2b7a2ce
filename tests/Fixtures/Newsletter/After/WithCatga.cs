using Catga;
using Catga.Jobs;
using Catga.Service;
using Hangfire;
using Microsoft.Extensions.DependencyInjection;

namespace Newsletter.After;

internal sealed class WithCatga(ISender sender, IJobScheduler jobs) : INewsletter
{
    internal static void Register(IServiceCollection services)
    {
        services.AddScoped<INewsletter, WithCatga>();
        services.AddCatga().WithDatabase<NewsContext>();
        services.AddJobs(jobs => jobs.AddQueue("mails", perReplica: 2));
    }

    /// <summary>Is called at each start, as long as Hangfire still runs beside Catga.</summary>
    internal static void Start(IRecurringJobManager recurring) => recurring.RemoveIfExists("digest");

    public async Task<string> SubscribeAsync(string address, TimeSpan askAfter) =>
        $"{(await sender.SendAsync(new Subscribe(address, askAfter))).GetValueOrThrow()}";

    public async Task CancelQuestionAsync(string id) => (await jobs.CancelAsync(Guid.Parse(id))).GetValueOrThrow();

    public async Task SendDigestNowAsync() => (await jobs.RunNowAsync("digest")).GetValueOrThrow();
}
