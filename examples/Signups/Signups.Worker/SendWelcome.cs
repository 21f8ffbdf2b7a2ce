using Catga;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Signups.Worker;

/// <summary>Only the worker has this handler. While no worker runs, its events wait in the queue.</summary>
[Background(Queue = "mails")]
[HandlerName("welcome")]
internal sealed class SendWelcome(SignupsContext signups) : INotificationHandler<SignedUp>
{
    public async ValueTask HandleAsync(SignedUp notification, CancellationToken cancellationToken)
    {
        Member member = await signups.Members.SingleAsync(each => each.Id == notification.MemberId, cancellationToken);

        // This line stands for a mail, which a crash can repeat. Give a mail service CurrentRun.Id as idempotency key.
        Console.WriteLine($"Welcome, {member.Email}!");
        member.IsWelcomed = true;
    }
}
