namespace Catga.Messaging;

/// <summary>A message that is sent between processes: its content and the metadata that the receiver needs.</summary>
public record MessageEnvelope
{
    /// <summary>The ID of the message. It is the same for every delivery.</summary>
    public required Guid Id { get; init; }

    /// <summary>The registered name of the message. See <see cref="MessageNameAttribute"/>.</summary>
    public required string Name { get; init; }

    /// <summary>The content of the message, in the format of <see cref="ContentType"/>.</summary>
    public required ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>The format of <see cref="Payload"/>.</summary>
    /// <value>Default: <c>application/json</c>.</value>
    public string ContentType { get; init; } = System.Net.Mime.MediaTypeNames.Application.Json;

    /// <summary>
    /// Messages with the same key keep their order. For example, use one key for all messages about the same order.
    /// </summary>
    /// <value>Null when the order of the messages does not matter. Default: null.</value>
    public string? Key { get; init; }

    /// <summary>The activity that caused the message, in the format of the W3C <c>traceparent</c> header.</summary>
    /// <value>Null when there was no activity.</value>
    public string? TraceParent { get; init; }

    /// <summary>Vendor-specific trace data, in the format of the W3C <c>tracestate</c> header.</summary>
    public string? TraceState { get; init; }

    /// <summary>The message headers. <see cref="MessageHeaders"/> contains the names that Catga uses.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = MessageHeaders.None;

    /// <summary>What another release needs to read the payload; null if it needs nothing.</summary>
    internal string? Notes => Headers.GetValueOrDefault(MessageHeaders.Notes);

    /// <summary>Whether this application has written the message to its outbox.</summary>
    internal virtual bool IsOfOutbox => false;

    /// <summary>Copies the headers of this envelope and adds one.</summary>
    /// <param name="name">The name of the header. An existing header with this name is replaced.</param>
    /// <param name="value">The value of the header.</param>
    /// <returns>The new headers. The headers of this envelope do not change.</returns>
    public IReadOnlyDictionary<string, string> HeadersWith(string name, string value) =>
        new Dictionary<string, string>(Headers, StringComparer.Ordinal) { [name] = value };

    internal MessageEnvelope WithNotes(string? notes) =>
        notes is null ? this : this with { Headers = HeadersWith(MessageHeaders.Notes, notes) };
}
