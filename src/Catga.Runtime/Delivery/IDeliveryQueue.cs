using Catga.Messaging;

namespace Catga.Delivery;

/// <summary>Enqueues a message as a run, for a handler that runs in the background or in another process.</summary>
internal interface IDeliveryQueue
{
    /// <summary>Finds the handlers of a message that other processes of the service have, and this one lacks.</summary>
    /// <param name="envelope">The message.</param>
    /// <param name="origin">Where it comes from.</param>
    /// <param name="content">The message type; null if this process has not deserialized it.</param>
    /// <param name="cancellationToken">Cancelled when the delivery ends.</param>
    ValueTask<RecordedHandler[]> FindAbsentAsync(
        MessageEnvelope envelope, string origin, Type? content, CancellationToken cancellationToken);

    /// <summary>Whether a process with the application name of this one has recorded a handler.</summary>
    bool IsOfThisApplication(RecordedHandler handler);

    /// <summary>Adds a run for the handler of another process. <paramref name="served"/> have had the event.</summary>
    Task EnqueueAsync(
        ArrivedEvent arrived, RecordedHandler handler, EventTarget[] served, CancellationToken cancellationToken);

    /// <summary>Adds a run for a handler of this process. Returns false if the caller has to call it.</summary>
    ValueTask<bool> TryEnqueueAsync(ArrivedEvent arrived, EventTarget target, CancellationToken cancellationToken);
}

/// <summary>Marks the attribute that sends a handler through a queue.</summary>
internal interface IRunsInBackground;

/// <summary>The stored description of one handler of a process. Stores keep it as JSON.</summary>
/// <param name="Application">The name of the process's application.</param>
/// <param name="Name">The name that its runs have.</param>
/// <param name="Messages">The current and the former names of its message.</param>
/// <param name="Handlers">Its own current and former names; an empty one for the handler of a command.</param>
/// <param name="Queue">The queue of its runs.</param>
/// <param name="BusQueue">What <see cref="IBusQueueIdentity.Describe"/> has returned; null if no bus serves it.</param>
/// <param name="IsTransactional">Whether its transaction recognizes a repeat.</param>
internal sealed record RecordedHandler(
    string Application,
    string Name,
    string[] Messages,
    string[] Handlers,
    string Queue,
    string? BusQueue,
    bool IsTransactional)
{
    /// <summary>The handlers that this one has replaced, or null. Only stored records have a value.</summary>
    public string[]? Replaces { get; init; }

    internal bool SharesMessageWith(RecordedHandler other) => Messages.Intersect(other.Messages).Any();

    internal bool IsSameAs(RecordedHandler other) =>
        SharesMessageWith(other) && Handlers.Intersect(other.Handlers).Any();
}
