using Catga.Dispatch;
using Catga.KeyedLocks;
using Catga.Messaging;
using Catga.Outbox;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Delivery;

/// <summary>Runs an event handler with its key lock, its transaction and its outbox.</summary>
internal sealed class EventHandlerPipeline(IServiceProvider scope) : IKeyLockedHandlerRunner
{
    public async ValueTask RunAsync(
        NotificationSubscription subscription,
        object handler,
        INotification notification,
        CancellationToken cancellationToken)
    {
        CatgaResult<Unit> result = await RunAsync(
            subscription,
            notification,
            isTransactional: true,
            token => subscription.HandleAsync(handler, notification, token),
            cancellationToken).ConfigureAwait(false);
        _ = result.GetValueOrThrow();
    }

    internal ValueTask<CatgaResult<Unit>> RunAsync(
        NotificationSubscription subscription,
        INotification message,
        bool isTransactional,
        Func<CancellationToken, ValueTask> handle,
        CancellationToken cancellationToken)
    {
        return subscription.NeedsKeyLock
            ? IKeyedLocks.Of(scope).RunAsync(
                LockKeyReader.Of(subscription.Handler!, subscription.NotificationType),
                message,
                message.GetType(),
                TransactAsync,
                cancellationToken)
            : TransactAsync(cancellationToken);

        ValueTask<CatgaResult<Unit>> TransactAsync(CancellationToken cancellationToken) => isTransactional
            ? scope.GetRequiredService<ITransactionRunner>().RunAsync(
                message.GetType(),
                (call, inner) => CollectAsync(message, call, inner),
                new Call(HandleAndCheckAsync, UnsavedIn: null),
                cancellationToken)
            : CollectAsync(message, new(handle, scope), cancellationToken);

        async ValueTask HandleAndCheckAsync(CancellationToken cancellationToken)
        {
            await handle(cancellationToken).ConfigureAwait(false);
            CancellationRule.Check(subscription.Handler?.Type ?? subscription.HandlerService, cancellationToken);
        }
    }

    private ValueTask<CatgaResult<Unit>> CollectAsync(
        INotification message, Call call, CancellationToken cancellationToken) =>
        scope.GetService<IOutboxStore>() is { } store && scope.GetService<OutboxBuffer>() is { } outbox
            ? new OutboxBehavior<INotification, Unit>(outbox, store).HandleAsync(message, call, cancellationToken)
            : call.InvokeAsync(message, cancellationToken);

    /// <summary>The last step.</summary>
    /// <param name="Handle">Calls the handler.</param>
    /// <param name="UnsavedIn">The scope whose changes the handler must save; null if a transaction does that.</param>
    private readonly record struct Call(Func<CancellationToken, ValueTask> Handle, IServiceProvider? UnsavedIn)
        : INext<INotification, Unit>
    {
        public async ValueTask<CatgaResult<Unit>> InvokeAsync(
            INotification request, CancellationToken cancellationToken)
        {
            await Handle(cancellationToken).ConfigureAwait(false);
            UnsavedIn?.GetService<IUnsavedChanges>()?.CheckEvent(request.GetType());
            return Unit.Value;
        }
    }
}
