using System.Diagnostics;
using Catga.Telemetry;

namespace Catga.Messaging;

/// <summary>Continues the trace of a message in the process that handles it.</summary>
internal static class MessageTrace
{
    /// <summary>Starts the activity for a delivery; null when nobody listens and the message has no trace.</summary>
    /// <param name="envelope">The message.</param>
    /// <param name="system">The kind of the bus.</param>
    internal static Activity? Start(MessageEnvelope envelope, string system)
    {
        if (!CatgaInstruments.Source.HasListeners())
            return PassOn(envelope.TraceParent, envelope.TraceState);

        _ = ActivityContext.TryParse(
            envelope.TraceParent, envelope.TraceState, isRemote: true, out ActivityContext cause);
        return CatgaInstruments.Source.StartActivity(
            $"process {envelope.Name}",
            ActivityKind.Consumer,
            cause,
            [
                KeyValuePair.Create<string, object?>(CatgaTelemetry.MessagingSystem, system),
                KeyValuePair.Create<string, object?>(CatgaTelemetry.MessagingOperationName, "process"),
                KeyValuePair.Create<string, object?>(CatgaTelemetry.MessagingOperation, "process"),
                KeyValuePair.Create<string, object?>(CatgaTelemetry.MessageName, envelope.Name),
                KeyValuePair.Create<string, object?>(CatgaTelemetry.MessageId, envelope.Id),
            ]);
    }

    /// <summary>Propagates a trace to downstream services when this process has no trace listener.</summary>
    internal static Activity? PassOn(string? traceParent, string? traceState) =>
        ActivityContext.TryParse(traceParent, traceState, out _)
            ? new Activity("Catga.PassOn") { TraceStateString = traceState }.SetParentId(traceParent!).Start()
            : null;

    /// <summary>Records why a delivery has failed.</summary>
    internal static void Fail(Activity? activity, Exception failure)
    {
        activity?.AddException(failure);
        activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
    }
}
