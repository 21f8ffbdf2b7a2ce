using System.Diagnostics;
using Catga.Execution;
using Catga.Messaging;
using Catga.Telemetry;

namespace Catga.Delivery;

/// <summary>Measures each attempt of a handler with a message of the outbox or of a bus.</summary>
internal static class DeliveryMetrics
{
    internal static void Record(
        MessageEnvelope envelope, MessageDelivery delivery, CommandTarget target, long start, Exception? failure)
    {
        if (!CatgaInstruments.DeliveryDuration.Enabled)
            return;

        (string outcome, string? error) = failure switch
        {
            null => ("success", null),
            OperationCanceledException => ("cancelled", null),
            CatgaException refusal => ("failure", refusal.Error.Code),
            _ => ("exception", failure.GetType().FullName),
        };
        TagList tags = new()
        {
            { CatgaTelemetry.MessageName, envelope.Name },
            { CatgaTelemetry.HandlerName, Failures.ShortName(target.HandlerType) },
            { CatgaTelemetry.DeliveryOrigin, delivery.Origin },
            { CatgaTelemetry.Outcome, outcome },
        };
        if (error is not null)
            tags.Add(CatgaTelemetry.ErrorType, error);

        CatgaInstruments.DeliveryDuration.Record(Stopwatch.GetElapsedTime(start).TotalSeconds, tags);
    }
}
