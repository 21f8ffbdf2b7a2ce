using Catga.Dashboard.Lists;

namespace Catga.Dashboard.Messages;

/// <summary>The state of the outbox.</summary>
/// <param name="Pending">The number of messages that wait.</param>
/// <param name="Published">The number of published messages; null if the store does not count them.</param>
/// <param name="Dead">The number of messages that could not be delivered.</param>
/// <param name="OldestSeconds">How long the first due message has been due; null if none is known.</param>
/// <param name="HasNoSender">Whether messages wait and nothing sends them.</param>
internal sealed record OutboxState(int Pending, long? Published, int Dead, double? OldestSeconds, bool HasNoSender)
{
    /// <summary>How many of the waiting messages have failed before; null if the store cannot report it.</summary>
    public int? Retried { get; init; }

    public RetriedItemExample? RetriedExample { get; init; }
}

/// <summary>A message that could not be delivered, with the number of failed attempts and the last error.</summary>
internal sealed record DeadLetter(Guid Id, string Name, int Attempts, string? Error, DateTimeOffset CreatedAt);
