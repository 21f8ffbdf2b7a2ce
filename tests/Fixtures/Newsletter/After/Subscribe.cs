using Catga;
using Catga.Jobs;

namespace Newsletter.After;

internal sealed record Subscribe(string Address, TimeSpan AskAfter) : ICommand<Guid>;

internal sealed class SubscribeHandler(NewsContext news, IJobScheduler jobs, TimeProvider clock)
    : IRequestHandler<Subscribe, Guid>
{
    public async ValueTask<CatgaResult<Guid>> HandleAsync(Subscribe request, CancellationToken cancellationToken)
    {
        news.Add(new Reader(Guid.NewGuid(), request.Address));
        (await jobs.EnqueueAsync(new SendMail(request.Address, "welcome"), null, cancellationToken)).GetValueOrThrow();
        return await jobs.SendAtAsync(
            new SendMail(request.Address, "question"), clock.GetUtcNow() + request.AskAfter, null, cancellationToken);
    }
}
