using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>
/// Opens one scope for all handlers of a publication. A mediator outside any scope uses it for scoped handlers.
/// </summary>
internal sealed class ScopeOpeningNotificationChain<TNotification>(
    Route route, BoundRoute bound, IServiceScopeFactory scopes)
    : NotificationChain<TNotification>
    where TNotification : INotification
{
    public override async ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            Chain chain = route.CreateChain(bound, scope.ServiceProvider);
            await ((NotificationChain<TNotification>)chain).PublishAsync(notification, cancellationToken)
                .ConfigureAwait(false);
        }
    }
}
