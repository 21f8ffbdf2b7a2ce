// The id of a cancelled run can be used again.
using Catga.Jobs;

WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddCatga().AddJobs();
IJobScheduler jobs = (await StartAsync(builder.Build())).Services.GetRequiredService<IJobScheduler>();
DateTimeOffset due = DateTimeOffset.UtcNow.AddDays(1);
Guid id = (await jobs.SendAtAsync(new Expire(), due)).Value;
Assert.True((await jobs.CancelAsync(id)).IsSuccess);

Assert.True((await jobs.SendAtAsync(new Expire(), due, id)).IsSuccess);

Assert.Equal(JobRunState.Waiting, (await jobs.FindRunAsync(id)).Value.State);

record Expire : ICommand;

class ExpireHandler : IRequestHandler<Expire>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Expire expire, CancellationToken cancellationToken) => Unit.Value;
}
