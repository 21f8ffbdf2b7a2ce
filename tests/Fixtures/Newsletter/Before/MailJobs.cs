using Hangfire;
using Microsoft.EntityFrameworkCore;

namespace Newsletter.Before;

public sealed class MailJobs(IMailServer mails, NewsContext news)
{
    [Queue("mails")]
    [AutomaticRetry(Attempts = 2, DelaysInSeconds = [1, 3])]
    public Task SendAsync(string address, string subject, CancellationToken cancellationToken) =>
        mails.SendAsync($"{subject} {address}", cancellationToken);

    [DisableConcurrentExecution(timeoutInSeconds: 60)]
    public async Task SendDigestAsync(CancellationToken cancellationToken)
    {
        foreach (Reader reader in await news.Set<Reader>().ToListAsync(cancellationToken))
            await mails.SendAsync($"digest {reader.Address}", cancellationToken);
    }
}
