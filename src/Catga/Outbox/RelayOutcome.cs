namespace Catga.Outbox;

/// <summary>What has happened to messages since the relay last told the store.</summary>
internal sealed class RelayOutcome
{
    internal List<OutboxMessage> Published { get; } = [];

    internal List<(OutboxMessage Message, OutboxFailure Failure)> Failed { get; } = [];
}
