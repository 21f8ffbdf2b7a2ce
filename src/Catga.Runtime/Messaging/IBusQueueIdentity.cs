namespace Catga.Messaging;

/// <summary>Knows whether a queue of the broker also serves the handlers of another process.</summary>
internal interface IBusQueueIdentity
{
    /// <summary>Describes the queue that <see cref="FromBusAttribute"/> means in this process.</summary>
    string Describe(string? queue);

    /// <summary>Whether the origin of a delivery is the queue that an application has described.</summary>
    ValueTask<bool> IsSameAsync(string origin, string application, string queue, CancellationToken cancellationToken);
}
