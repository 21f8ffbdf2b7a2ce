using System.Text;
using Catga.Delivery;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;
using Catga.Redelivery;

namespace Catga.Jobs.Planning;

/// <summary>Puts a message into a run, and takes it out again. Headers carry what a run has no member for.</summary>
internal static class MessageRunConverter
{
    private const string Prefix = "catga-run-";
    private const string Name = Prefix + "name";
    private const string Origin = Prefix + "origin";
    private const string Key = Prefix + "key";
    private const string ContentType = Prefix + "content-type";
    private const string OwnSender = Prefix + "own-sender";
    private const string Served = Prefix + "served";

    /// <summary>Creates the run. Every process calculates the same id for one message and one handler.</summary>
    internal static JobRun Write(ArrivedMessage arrived, string handler, DateTimeOffset now)
    {
        (MessageEnvelope envelope, MessageDelivery delivery, _) = arrived;
        Dictionary<string, string> headers = WithoutOwnHeaders(envelope.Headers);
        headers[JobRun.MessageIdHeader] = envelope.Id.ToString();
        headers[Name] = envelope.Name;
        headers[Origin] = delivery.Origin;
        if (envelope.Key is { } key)
            headers[Key] = key;
        if (delivery.HasOwnSender)
            headers[OwnSender] = "true";
        if (envelope.ContentType != MessageSerializer.ContentType)
            headers[ContentType] = envelope.ContentType;
        return new()
        {
            Id = AttemptIds.Of(Encoding.UTF8.GetBytes($"{arrived.UniqueId} {handler} {delivery.Sender}")),
            Job = "",
            Message = handler,
            Content = Encoding.UTF8.GetString(envelope.Payload.Span),
            DueAt = now,
            StartAt = now,
            Headers = headers,
            Caller = delivery.Sender,
            TraceParent = envelope.TraceParent,
        };
    }

    internal static string OriginOf(JobRun run) => run.Headers![Origin];

    internal static bool HasOwnSender(JobRun run) => run.Headers!.ContainsKey(OwnSender);

    /// <summary>Records the handlers that have had the message of a run.</summary>
    internal static JobRun WithServed(JobRun run, EventTarget[] served) => served.Length == 0
        ? run
        : run.WithHeader(
            Served, string.Join(' ', served.Select(each => IHandlerDescriptorStore.KeyOf(each.HandlerNames[^1]))));

    /// <summary>
    /// Whether a handler has had the message of a run, before it was given the name that the run has.
    /// </summary>
    internal static bool WasServed(JobRun run, CommandTarget target) =>
        target is EventTarget handler && run.Headers?.GetValueOrDefault(Served) is { } served
        && handler.HandlerNames.Append(MessageNames.FullName(handler.HandlerType))
            .Select(IHandlerDescriptorStore.KeyOf).Intersect(served.Split(' ')).Any();

    internal static MessageEnvelope Read(JobRun run, byte[] content) => new()
    {
        Id = Guid.Parse(run.Headers![JobRun.MessageIdHeader]),
        Name = run.Headers[Name],
        Payload = content,
        ContentType = run.Headers.GetValueOrDefault(ContentType, MessageSerializer.ContentType),
        Key = run.Headers.GetValueOrDefault(Key),
        TraceParent = run.TraceParent,
        Headers = WithoutOwnHeaders(run.Headers),
    };

    /// <summary>Removes the headers in which a run keeps its own values.</summary>
    internal static Dictionary<string, string> WithoutOwnHeaders(IReadOnlyDictionary<string, string> headers) =>
        headers.Where(header => !header.Key.StartsWith(Prefix, StringComparison.Ordinal)
            && !ContextHeaders.BelongsToRun(header.Key)).ToDictionary();
}
