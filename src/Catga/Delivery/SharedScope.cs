using Catga.Cluster;
using Catga.Execution;
using Catga.Messaging;
using Catga.Redelivery;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Delivery;

/// <summary>The scope for event handlers that do not have their own.</summary>
/// <remarks>
/// One of them can save what another one has changed, so a handler counts as done only when nothing is left to save.
/// After a failure, the next handler gets a new scope, because it must not save what the failed one has left.
/// </remarks>
internal sealed class SharedScope(
    IServiceProvider services, CommandScope commands, ArrivedEvent arrived, HashSet<string> succeeded)
    : IAsyncDisposable
{
    private readonly List<string> _unsavedHandlers = [];
    private AsyncServiceScope? _scope;

    internal bool HasUnsavedChanges =>
        _scope?.ServiceProvider.GetService<IUnsavedChanges>()?.HasUncommittedWork == true;

    internal async ValueTask CallAsync(EventTarget target, CancellationToken cancellationToken)
    {
        commands.Context = commands.Context with { IsDelivery = true };
        try
        {
            IServiceProvider scope = (_scope ??= services.CreateAsyncScope()).ServiceProvider;
            scope.GetRequiredService<ReceivedMessage>().Set(arrived.Envelope, arrived.Delivery.FailedAttempts + 1);

            // Ambient state that a hook sets, such as the culture, is reverted when this method returns.
            commands.Headers = ContextHeaders.Restore(scope, arrived.Headers, arrived.Envelope);
            await target.CallAsync(scope, arrived.Event, cancellationToken).ConfigureAwait(false);
            services.GetRequiredService<LateSuccessGuard>().Check(target, RedeliveryPolicy.Event, cancellationToken);
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            throw;
        }

        _unsavedHandlers.AddRange(target.Names);
        if (!HasUnsavedChanges)
            CountAsDone();
    }

    /// <summary>Reports the changes that no handler has saved.</summary>
    internal void Complete()
    {
        _scope?.ServiceProvider.GetService<IUnsavedChanges>()?.CheckEvent(arrived.Event.GetType());
        CountAsDone();
    }

    public async ValueTask DisposeAsync()
    {
        _unsavedHandlers.Clear();
        if (_scope is not { } scope)
            return;

        _scope = null;
        await scope.DisposeAsync().ConfigureAwait(false);
    }

    private void CountAsDone()
    {
        succeeded.UnionWith(_unsavedHandlers);
        _unsavedHandlers.Clear();
    }
}
