namespace Catga.RabbitMQ.Connections;

/// <summary>A component that starts with each new connection, and ends with it.</summary>
internal interface IBrokerSessionParticipant
{
    /// <summary>Starts on a new connection. The token is canceled when the service stops.</summary>
    Task StartAsync(BrokerSession session, CancellationToken cancellationToken);

    /// <summary>Stops accepting work, and waits for running work. Called just before shutdown.</summary>
    Task DrainAsync();

    /// <summary>Sends anything pending to the broker before the connection is closed.</summary>
    Task FlushAsync();

    /// <summary>Waits for the work that has begun on any connection. It is called when the service stops.</summary>
    Task CompleteAsync();
}
