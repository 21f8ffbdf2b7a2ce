namespace Catga.Messaging;

/// <summary>Registered if outbox messages go to an external broker, and bypass the local handlers.</summary>
internal sealed record ExternalBus(string Name);

/// <summary>Marks the bus that gives messages to the handlers of this process.</summary>
internal interface IDeliversInProcess
{
    /// <summary>Waits until the handlers of a message may take a connection. The caller disposes the result.</summary>
    ValueTask<IDisposable?> EnterAsync(MessageEnvelope envelope, CancellationToken cancellationToken);
}
