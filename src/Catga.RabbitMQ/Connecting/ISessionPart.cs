namespace Catga.RabbitMQ.Connecting;

/// <summary>Something that starts whenever there is a new connection, and ends with it.</summary>
internal interface ISessionPart
{
    /// <summary>Starts on a new connection.</summary>
    /// <param name="session">The connection.</param>
    /// <param name="cancellationToken">Cancelled when the service stops.</param>
    Task StartAsync(BrokerSession session, CancellationToken cancellationToken);

    /// <summary>Begins no further work, and waits for that which runs. The service is about to stop.</summary>
    Task DrainAsync();

    /// <summary>Sends what the broker should know before the connection is closed.</summary>
    Task FlushAsync();

    /// <summary>Waits for the work that has begun on any connection. It is called when the service stops.</summary>
    Task CompleteAsync();
}
