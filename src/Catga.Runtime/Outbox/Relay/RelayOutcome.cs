namespace Catga.Outbox;

/// <summary>The message outcomes that the relay has not yet reported to the store.</summary>
internal sealed class RelayOutcome
{
    internal List<OutboxMessage> Published { get; } = [];

    internal List<(OutboxMessage Message, OutboxFailure Failure)> Failed { get; } = [];

    internal int Count => Published.Count + Failed.Count;

    internal void Add(OutboxMessage message, OutboxFailure? failure)
    {
        if (failure is null)
            Published.Add(message);
        else
            Failed.Add((message, failure));
    }
}
