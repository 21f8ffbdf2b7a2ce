namespace Catga.Jobs.Queues;

/// <summary>The log category of the queue maintenance.</summary>
internal sealed class QueueKeeper;
