using Catga.Startup;
using Catga.Telemetry;

namespace Catga.Outbox;

/// <summary>Counts the messages of a custom relay, or warns if a built-in relay competes with it.</summary>
internal sealed class CustomRelayMonitor(RelayRegistration relays, RuntimeWarnings? warnings = null)
{
    private readonly bool _hasBuiltIn = relays.BuiltInCount > 0;

    /// <summary>Records a call of <see cref="IOutboxStore.MarkProcessedAsync"/>, which Catga never makes.</summary>
    internal void RecordProcessed()
    {
        if (relays.IsCustom)
        {
            CatgaInstruments.OutboxPublished.Add(1);
        }
        else if (_hasBuiltIn)
        {
            warnings?.Warn(
                WarningCode.CustomRelayBesideBuiltIn,
                "The application calls IOutboxStore.MarkProcessedAsync, but the built-in relay also publishes the "
                + "outbox. Two relays publish messages twice and out of order. Remove your outbox processor, or "
                + "register it with AddOutboxProcessor<TTask>(), which replaces the built-in relay.");
        }
    }
}
