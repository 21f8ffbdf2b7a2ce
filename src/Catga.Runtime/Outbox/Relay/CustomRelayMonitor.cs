using Catga.Cluster;
using Catga.Messaging;
using Catga.Startup;
using Catga.Telemetry;

namespace Catga.Outbox;

/// <summary>Counts the messages of a custom relay, and keeps it from competing with a built-in relay.</summary>
/// <remarks>
/// Any code can read pending messages. A singleton task that then publishes one to its <see cref="TaskMessageBus"/> is
/// a second relay: the messages that it has fetched are left to the built-in one, and it gets no others.
/// </remarks>
internal sealed class CustomRelayMonitor(
    RelayRegistration relays, RuntimeWarnings? warnings = null, CommandScope? commands = null)
{
    private readonly AsyncLocal<bool> _isInspecting = new();
    private volatile bool _hasFetched;

    internal bool HasBuiltIn { get; } = relays.BuiltInCount > 0;

    /// <summary>Whether the application has fetched pending messages in this process.</summary>
    internal bool HasFetched => _hasFetched;

    /// <summary>Whether the caller is a second relay, and so must get nothing.</summary>
    internal bool LeavesAllToBuiltIn => Work is { IsRelay: true };

    private LeaderWork? Work => HasBuiltIn && !_isInspecting.Value ? commands?.Context.LeaderWork : null;

    /// <summary>Reads pending messages for Catga itself, which does not count as a fetch by the application.</summary>
    internal static async ValueTask<IReadOnlyList<OutboxMessage>> InspectAsync(
        CustomRelayMonitor? monitor, IOutboxStore outbox, int max, CancellationToken cancellationToken)
    {
        monitor?._isInspecting.Value = true;
        return await outbox.GetPendingAsync(max, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records a call of <see cref="IOutboxStore.GetPendingAsync"/>, which every custom relay needs.</summary>
    internal void RecordFetch()
    {
        if (!_isInspecting.Value)
            _hasFetched = true;
    }

    /// <summary>Remembers the pending messages that the caller gets, and returns them.</summary>
    internal OutboxMessage[] Track(OutboxMessage[] messages)
    {
        if (Work is { IsRelay: false } work)
            work.Fetched = new(messages.Select(message => KeyValuePair.Create(message.Id, message.Name)));
        return messages;
    }

    /// <summary>Whether the caller publishes a message that it has fetched, which makes it a second relay.</summary>
    internal bool SkipsPublishing(MessageEnvelope envelope)
    {
        if (Work is not { Fetched: { } fetched } work || fetched.GetValueOrDefault(envelope.Id) != envelope.Name)
            return false;

        work.IsRelay = true;
        return true;
    }

    /// <summary>Whether a message must stay in the outbox although the caller marks it as processed.</summary>
    internal bool SkipsMarking(Guid messageId)
    {
        if (Work is not { Fetched: { } fetched } work)
            return false;

        // A message that is withdrawn before it is published belongs to the caller.
        if (!work.IsRelay)
            fetched.TryRemove(messageId, out _);
        return fetched.ContainsKey(messageId);
    }

    /// <summary>Records a call of <see cref="IOutboxStore.MarkProcessedAsync"/>, which Catga never makes.</summary>
    internal void RecordProcessed()
    {
        if (relays.IsCustom)
        {
            CatgaInstruments.OutboxPublished.Add(1);
        }
        else if (HasBuiltIn && _hasFetched)
        {
            warnings?.Warn(
                WarningCode.CustomRelayBesideBuiltIn,
                "The application calls IOutboxStore.GetPendingAsync and MarkProcessedAsync, but the built-in relay "
                + "also publishes the outbox. Two relays publish messages twice and out of order. Remove your outbox "
                + "processor, or register it with AddOutboxProcessor<TTask>(), which replaces the built-in relay. To "
                + "only withdraw a message, pass its ID without calling GetPendingAsync.");
        }
    }
}
