using System.Diagnostics;
using Catga.Dashboard.Lists;
using Catga.Messaging;

namespace Catga.Dashboard.Messages;

/// <summary>What the lists of the outbox and of received messages have in common.</summary>
internal static class MessageItems
{
    /// <summary>Returns why message lists do not support a search; null if they do.</summary>
    public static CatgaError? Check(ListSearch search) =>
        search is { Queue: null, Name: null, Batch: null, After: null }
        && search is { State: ItemState.Failed or ItemState.Retried or ItemState.Waiting }
            ? null
            : CatgaError.Invalid("You can search messages by text and by state: failed, retried or waiting.");

    public static bool Matches(MessageEnvelope message, string? error, ListSearch search) =>
        search.Tenant?.IsIn(message.Headers) ?? HasText(message, error, search.Text);

    private static bool HasText(MessageEnvelope message, string? error, string? text) =>
        text is null
        || ContainsText(message.Name, text) || ContainsText(error, text) || ContainsText(message.Key, text)
        || (Guid.TryParse(text, out Guid id) && id == message.Id)
        || MessageContentFormatter.Contains(message.Payload, text);

    public static ListItemDetails Open(
        ListItem item, MessageEnvelope message, string? error, FailureDetails? details,
        params LabeledValue[] facts) => new(
        item,
        [
            new("Handler", details?.Handlers),
            .. facts,
            new("Key", message.Key),
            new("Full name", message.Name),
            new("ID", $"{message.Id}"),
            new("Trace ID", FindTraceId(message)),
        ],
        MessageContentFormatter.ForOpened(message.Payload),
        error,
        details?.StackTrace,
        message.Headers,
        FindTraceId(message));

    private static bool ContainsText(string? whole, string part) =>
        whole?.Contains(part, StringComparison.OrdinalIgnoreCase) == true;

    private static string? FindTraceId(MessageEnvelope message) =>
        ActivityContext.TryParse(message.TraceParent, traceState: null, out ActivityContext trace)
            ? trace.TraceId.ToHexString()
            : null;
}
