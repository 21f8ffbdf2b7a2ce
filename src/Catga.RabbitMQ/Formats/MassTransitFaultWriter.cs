using System.Buffers;
using System.Text.Json;

namespace Catga.RabbitMQ.Formats;

/// <summary>Tells the sender of a message that it could not be handled, as MassTransit does.</summary>
internal static class MassTransitFaultWriter
{
    private const string Name = "MassTransit:Fault";

    // The sender chooses the names, and each of them gets an exchange, so limit their number.
    private const int MaxNames = 20;
    private const int MaxTextLength = 8_000;
    private const int MaxCauseDepth = 5;

    internal static string NameOf(string message) => $"{Name}[[{message}]]";

    /// <summary>Creates the fault for the envelope's fault address, or else for all subscribers.</summary>
    /// <returns>Null if a fault itself has failed, because a consumer of all faults would loop forever.</returns>
    internal static Publication? Write(MassTransitEnvelope failed, IEnumerable<Exception> causes, DateTimeOffset now)
    {
        if (failed.Names.Any(name => name.StartsWith(Name, StringComparison.Ordinal)))
            return null;

        string[] names = [.. failed.Names.Take(MaxNames).Select(NameOf), Name];
        var id = Guid.NewGuid();
        byte[] content = WriteContent(id, failed, causes, now);
        MassTransitEnvelope fault = failed with { Id = id, Names = names, Message = content };
        string[] exchanges = failed.FailureAddress is { } address
            ? [Uri.UnescapeDataString(new Uri(address).Segments[^1])]
            : [.. names.Select(MassTransitNames.ExchangeOf)];
        return new(exchanges[0], RoutingKey: "", fault.CreateProperties(), fault.Write(now))
        {
            PassesOnTo = exchanges[1..],
        };
    }

    private static byte[] WriteContent(
        Guid id, MassTransitEnvelope failed, IEnumerable<Exception> causes, DateTimeOffset now)
    {
        ArrayBufferWriter<byte> buffer = new();
        using (Utf8JsonWriter writer = new(buffer))
        {
            writer.WriteStartObject();
            writer.WriteString("faultId", id);
            writer.WriteString("faultedMessageId", failed.Id);
            writer.WriteString("timestamp", now.UtcDateTime);
            writer.WriteStartArray("exceptions");
            foreach (Exception cause in causes)
                WriteCause(writer, cause, depth: 1);

            writer.WriteEndArray();
            writer.WriteStartArray("faultMessageTypes");
            foreach (string name in failed.Names)
                writer.WriteStringValue(MassTransitNames.Urn + name);

            writer.WriteEndArray();
            writer.WriteStartObject("host");
            writer.WriteString("machineName", Environment.MachineName);
            writer.WriteNumber("processId", Environment.ProcessId);
            writer.WriteEndObject();
            writer.WritePropertyName("message");
            writer.WriteRawValue(failed.Message.Span, skipInputValidation: true);
            writer.WriteEndObject();
        }

        return buffer.WrittenSpan.ToArray();
    }

    private static void WriteCause(Utf8JsonWriter writer, Exception cause, int depth)
    {
        string type = $"{cause.GetType()}";
        string message = cause.Message;

        // For an exception thrown on another node, only the type and the description are known.
        if (cause is CatgaException { Error: { Code: CatgaErrorCodes.HandlerFailed } error }
            && error.Details?.GetValueOrDefault(Failures.ExceptionType) is [{ } thrown])
        {
            (type, message) = (thrown, error.Message.Split(": ", 2)[^1]);
        }

        writer.WriteStartObject();
        writer.WriteString("exceptionType", type);
        writer.WriteString("message", Shorten(message));
        writer.WriteString("stackTrace", Shorten(cause.StackTrace ?? ""));
        writer.WriteString("source", cause.Source);
        if (cause.InnerException is { } inner && depth < MaxCauseDepth)
        {
            writer.WritePropertyName("innerException");
            WriteCause(writer, inner, depth + 1);
        }

        writer.WriteEndObject();
    }

    private static string Shorten(string text) => text[..int.Min(text.Length, MaxTextLength)];
}
