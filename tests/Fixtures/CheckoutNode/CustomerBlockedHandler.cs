using Catga;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace CheckoutNode;

internal sealed record CustomerBlocked(string Customer) : INotification;

internal sealed class CustomerBlockedHandler(CheckoutContext shop, IJobScheduler jobs) : INotificationHandler<CustomerBlocked>
{
    public async ValueTask HandleAsync(CustomerBlocked notification, CancellationToken cancellationToken)
    {
        List<EndWaiting> commands = await shop.Checkouts
            .Where(checkout => checkout.Customer == notification.Customer && checkout.Decision == null)
            .Select(checkout => new EndWaiting(checkout.Id))
            .ToListAsync(cancellationToken);
        _ = (await jobs.EnqueueManyAsync(commands, cancellationToken: cancellationToken)).GetValueOrThrow();
    }
}
