using Catga.Cluster;
using Catga.Startup;
using Catga.Telemetry;

namespace Catga.Outbox;

/// <summary>Counts the messages of a custom relay, or warns if a built-in relay competes with it.</summary>
internal sealed class CustomRelayMonitor(
    RelayRegistration relays, RuntimeWarnings? warnings = null, CommandScope? commands = null)
{
    private readonly bool _hasBuiltIn = relays.BuiltInCount > 0;
    private readonly AsyncLocal<bool> _isInspecting = new();
    private volatile bool _hasFetched;

    /// <summary>Whether the application has fetched pending messages in this process.</summary>
    internal bool HasFetched => _hasFetched;

    /// <summary>Whether the caller would publish to the bus of the built-in relay, and so must get nothing.</summary>
    internal bool LeavesAllToBuiltIn =>
        _hasBuiltIn && !_isInspecting.Value && commands?.Context.LeaderWork is { InjectsBus: true };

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

    /// <summary>Records a call of <see cref="IOutboxStore.MarkProcessedAsync"/>, which Catga never makes.</summary>
    internal void RecordProcessed()
    {
        if (relays.IsCustom)
        {
            CatgaInstruments.OutboxPublished.Add(1);
        }
        else if (_hasBuiltIn && _hasFetched)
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
