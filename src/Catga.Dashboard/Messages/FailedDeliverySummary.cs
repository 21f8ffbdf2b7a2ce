using Catga.Dashboard.Lists;

namespace Catga.Dashboard.Messages;

/// <summary>The number of messages from a bus that could not be handled, and the oldest of them.</summary>
internal sealed record FailedDeliverySummary(int Count, IReadOnlyList<FailedMessage> Oldest)
{
    /// <summary>How many other messages wait in the queues of the service; null if the bus cannot report it.</summary>
    public int? Waiting { get; init; }

    /// <summary>How many wait for another attempt; null if the bus cannot report it.</summary>
    public int? Retried { get; init; }

    public RetriedItemExample? RetriedExample { get; init; }
}

/// <summary>
/// A message that could not be handled, with the number of failed attempts and the error and time of the last one.
/// The sending service and the time are null if unknown.
/// </summary>
internal sealed record FailedMessage(
    Guid Id, string Name, string? Sender, int Attempts, string? Error, DateTimeOffset? FailedAt);
