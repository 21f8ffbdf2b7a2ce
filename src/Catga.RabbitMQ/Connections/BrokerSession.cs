using Catga.RabbitMQ.Formats;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Connections;

/// <summary>The connections to the broker, from when they open until the first error.</summary>
/// <remarks>
/// While the broker is short of memory or disk space, it reads nothing from a connection that has published. So the
/// acknowledgements, which let it free that space, have a separate connection.
/// </remarks>
internal sealed class BrokerSession : IAsyncDisposable
{
    // Real time, because a test can freeze the clock.
    private static readonly TimeSpan TimeToClose = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Publisher _publisher;
    private readonly Func<CancellationToken, Task<IConnection?>> _connect;
    private IConnection? _receivingConnection;

    /// <summary>Begins a session on an open connection.</summary>
    /// <param name="connection">The connection for everything but receiving.</param>
    /// <param name="connect">Opens another connection, or returns null if the broker rejects it.</param>
    /// <param name="report">Reports why publishing is blocked; null when it is possible again.</param>
    internal BrokerSession(
        IConnection connection, Func<CancellationToken, Task<IConnection?>> connect, Action<string?> report)
    {
        Connection = connection;
        _connect = connect;
        _publisher = new(connection, End, report);
        connection.ConnectionShutdownAsync += EndAsync;
    }

    internal IConnection Connection { get; }

    /// <summary>Fails when the connection, or one of its channels, does not work any more.</summary>
    internal Task Ended => _ended.Task;

    /// <summary>Opens the connection on which nothing is published. If it ends, the session ends.</summary>
    internal async Task<IConnection> OpenForReceivingAsync(CancellationToken cancellationToken)
    {
        _receivingConnection = await _connect(cancellationToken).ConfigureAwait(false);
        if (_receivingConnection is null)
            return Connection;

        _receivingConnection.ConnectionShutdownAsync += EndAsync;
        return _receivingConnection;
    }

    /// <summary>Runs an operation that the broker may reject on a channel, without ending the session.</summary>
    internal async Task UseChannelAsync(Func<IChannel, Task> use, CancellationToken cancellationToken)
    {
        IChannel channel = await Connection.CreateChannelAsync(cancellationToken: cancellationToken)
            .ConfigureAwait(false);
        await using (channel.ConfigureAwait(false))
            await use(channel).ConfigureAwait(false);
    }

    internal async Task<bool> HasQueueAsync(string queue, CancellationToken cancellationToken)
    {
        try
        {
            await UseChannelAsync(
                channel => channel.QueueDeclarePassiveAsync(queue, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            return true;
        }
        catch (OperationInterruptedException refusal)
            when (refusal.ShutdownReason?.ReplyCode == BrokerErrors.NotFound)
        {
            return false;
        }
    }

    /// <summary>Publishes a message. Several callers can do this at the same time.</summary>
    /// <exception cref="PublishException">The broker has rejected the message, or no queue receives it.</exception>
    internal ValueTask PublishAsync(
        Publication publication, bool requiresQueue, CancellationToken cancellationToken) =>
        _publisher.PublishAsync(publication, requiresQueue, cancellationToken);

    /// <summary>Publishes a message on a dedicated channel. The session continues if it is rejected.</summary>
    /// <remarks>
    /// It waits for the confirm: if both sides close the channel at the same time, the client ends the connection.
    /// </remarks>
    internal async Task PublishIsolatedAsync(Publication publication, bool requiresQueue = false)
    {
        IChannel channel = await Connection.CreateChannelAsync(Publisher.Confirms).ConfigureAwait(false);
        await using (channel.ConfigureAwait(false))
        {
            await channel.BasicPublishAsync(
                publication.Exchange,
                publication.RoutingKey,
                requiresQueue,
                publication.Properties,
                publication.Body).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the session, so that the service connects again.</summary>
    internal void End(Exception reason) => _ended.TrySetException(reason);

    /// <summary>Closes the connections. The broker then requeues the unacknowledged messages.</summary>
    public async ValueTask DisposeAsync()
    {
        await _publisher.CloseAsync().ConfigureAwait(false);
        try
        {
            if (_receivingConnection is not null)
                await _receivingConnection.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            // During an alarm, the broker never responds. The client gives up after 25 seconds, and closes the socket.
            await Connection.DisposeAsync().AsTask().WaitAsync(TimeToClose, TimeProvider.System)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task EndAsync(object sender, ShutdownEventArgs reason)
    {
        End(new IOException(BrokerErrors.Describe(reason)));
        return Task.CompletedTask;
    }
}
