using Catga;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Newsletter.After;

[MessageName("news.send_mail")]
internal sealed record SendMail(string Address, string Subject) : ICommand;

[Background(Queue = "mails", MaxAttempts = 3, FirstPauseSeconds = 1)]
[NotTransactional]
internal sealed class SendMailHandler(IMailServer mails) : IRequestHandler<SendMail>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(SendMail request, CancellationToken cancellationToken)
    {
        await mails.SendAsync($"{request.Subject} {request.Address}", cancellationToken);
        return Unit.Value;
    }
}

internal sealed record SendDigest : ICommand;

[Schedule("0 7 1 1 *", Name = "digest")]
internal sealed class SendDigestHandler(NewsContext news, IJobScheduler jobs) : IRequestHandler<SendDigest>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(SendDigest request, CancellationToken cancellationToken)
    {
        foreach (Reader reader in await news.Set<Reader>().ToListAsync(cancellationToken))
            (await jobs.EnqueueAsync(new SendMail(reader.Address, "digest"), null, cancellationToken))
                .GetValueOrThrow();
        return Unit.Value;
    }
}
