// A cancelled id can be used again, as on 7d556ea. The log names the setting that keeps it cancelled, as on 19c72f5.
// Release: afc9352
using Catga.Jobs;

Assert.Equal(JobRunState.Waiting, await RepeatAsync());
Assert.Equal(JobRunState.Cancelled, await RepeatAsync("Catga:Jobs:ReplacesCancelled=false"));
Assert.Equal(1, Logged("Warning", "Catga:Jobs:ReplacesCancelled"));

static async Task<JobRunState> RepeatAsync(params string[] settings)
{
    WebApplicationBuilder builder = CreateBuilder(settings);
    builder.Services.AddCatga().AddJobs();
    IJobScheduler jobs = (await StartAsync(builder.Build())).Services.GetRequiredService<IJobScheduler>();
    DateTimeOffset due = DateTimeOffset.UtcNow.AddDays(1);
    Guid id = (await jobs.SendAtAsync(new Expire(), due)).Value;
    Assert.True((await jobs.CancelAsync(id)).IsSuccess);
    Assert.True((await jobs.SendAtAsync(new Expire(), due, id)).IsSuccess);
    return (await jobs.FindRunAsync(id)).Value.State;
}

record Expire : ICommand;

class ExpireHandler : IRequestHandler<Expire>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Expire expire, CancellationToken cancellationToken) => Unit.Value;
}
