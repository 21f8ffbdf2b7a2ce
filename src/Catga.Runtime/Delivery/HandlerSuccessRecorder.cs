using Catga.Inbox;
using Catga.Messaging;
using Catga.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Delivery;

/// <summary>Records in the inbox which event handlers have succeeded, when another one fails.</summary>
/// <remarks>
/// Nothing is written while all handlers succeed. A transaction has its own record, which also covers a crash.
/// </remarks>
internal sealed class HandlerSuccessRecorder(
    IServiceScopeFactory scopes,
    IOptions<MessageSerializerOptions> messages,
    TimeProvider clock,
    WorkLogger<HandlerSuccessRecorder>? logger = null)
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(20);

    private readonly Lazy<IInboxStore> _memory =
        new(() => new InMemoryInboxStore(Options.Create(new InMemoryInboxOptions()), messages, clock));

    internal async ValueTask<HashSet<string>> FindAsync(
        ArrivedEvent arrived, IEnumerable<string> handlers, CancellationToken cancellationToken)
    {
        HashSet<string> succeeded = new(StringComparer.Ordinal);
        if (!arrived.MayBeRepeat)
            return succeeded;

        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            IInboxStore inbox = ChooseInbox(arrived, scope);
            foreach (string handler in handlers)
            {
                if (await IsRecordedAsync(inbox, KeyOf(arrived, handler), cancellationToken).ConfigureAwait(false))
                    succeeded.Add(handler);
            }
        }

        return succeeded;
    }

    /// <summary>Records that a relay which has taken over begins a delivery.</summary>
    /// <returns>
    /// The name to remember when it ends. Null if an earlier such delivery has outlived its process, or if the inbox
    /// would forget a crash.
    /// </returns>
    internal async ValueTask<string?> BeginTakeoverAsync(ArrivedEvent arrived, CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            IInboxStore inbox = ChooseInbox(arrived, scope);
            if (inbox is InMemoryInboxStore)
                return null;

            for (int count = 1; ; count++)
            {
                string end = FormattableString.Invariant($"takeover {count}");
                if (await RecordAsync(inbox, new(end, arrived.Envelope.Id), cancellationToken).ConfigureAwait(false))
                    return end;
                if (!await IsRecordedAsync(inbox, KeyOf(arrived, end), cancellationToken).ConfigureAwait(false))
                    return null;
            }
        }
    }

    /// <summary>Records the handlers that succeeded, even after cancellation. Logs instead of throwing.</summary>
    internal async ValueTask RememberAsync(ArrivedEvent arrived, HashSet<string> succeeded)
    {
        using CancellationTokenSource limit = new(WriteTimeout, clock);
        try
        {
            AsyncServiceScope scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                IInboxStore inbox = ChooseInbox(arrived, scope);
                foreach (string name in succeeded)
                    await RecordAsync(inbox, KeyOf(arrived, name), limit.Token).ConfigureAwait(false);
            }
        }
        catch (Exception failure)
        {
            if (logger is not null)
                MessagingLog.NotRemembered(logger, failure, arrived.Envelope.Name, arrived.Envelope.Id);
        }
    }

    private static InboxKey KeyOf(ArrivedEvent arrived, string handler) =>
        new($"succeeded {handler}", arrived.UniqueId) { Caller = arrived.Delivery.Sender };

    private static async Task<bool> IsRecordedAsync(
        IInboxStore inbox, InboxKey key, CancellationToken cancellationToken)
    {
        InboxTurn<Unit> turn = await inbox.BeginAsync<Unit>(key, cancellationToken).ConfigureAwait(false);
        if (turn.IsFirst)
            await inbox.AbandonAsync(key, CancellationToken.None).ConfigureAwait(false);
        return !turn.IsFirst && turn.Reply.IsSuccess;
    }

    private static async Task<bool> RecordAsync(IInboxStore inbox, InboxKey key, CancellationToken cancellationToken)
    {
        if (!(await inbox.BeginAsync<Unit>(key, cancellationToken).ConfigureAwait(false)).IsFirst)
            return false;

        try
        {
            await inbox.RecordAsync(key, CatgaResult.Success(), cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch
        {
            await inbox.AbandonAsync(key, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    private IInboxStore ChooseInbox(ArrivedEvent arrived, AsyncServiceScope scope) =>
        (arrived.OutlivesProcess ? scope.ServiceProvider.GetService<IInboxStore>() : null) ?? _memory.Value;
}
