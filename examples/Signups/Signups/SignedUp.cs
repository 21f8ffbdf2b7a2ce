using Catga;
using Microsoft.EntityFrameworkCore;

namespace Signups;

public sealed record SignedUp(Guid MemberId) : INotification;

/// <summary>Both applications have this handler, and it takes effect once for each event.</summary>
internal sealed class GrantCredits(SignupsContext signups) : INotificationHandler<SignedUp>
{
    public async ValueTask HandleAsync(SignedUp notification, CancellationToken cancellationToken)
    {
        Member member = await signups.Members.SingleAsync(each => each.Id == notification.MemberId, cancellationToken);
        member.Credits += 10;
    }
}
