using Catga.RabbitMQ.Formats;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Catga.RabbitMQ.Connecting;

/// <summary>Publishes messages on a channel of its own.</summary>
/// <remarks>
/// The broker closes the channel when it refuses a message. Only the next publication opens another one, because the
/// messages that are being handled would not survive the end of the session.
/// </remarks>
/// <param name="connection">The connection.</param>
/// <param name="end">Ends the session, so that the exchanges are declared again.</param>
/// <param name="report">Says why nothing can be published; null when it is possible again.</param>
internal sealed class Publisher(IConnection connection, Action<Exception> end, Action<string?> report)
{
    /// <summary>With both options, a publication ends with the confirm of the broker.</summary>
    internal static readonly CreateChannelOptions Confirms = new(
        publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);

    private readonly Lock _sync = new();
    private volatile IChannel? _channel;
    private Task<IChannel>? _opening;
    private volatile bool _isRefused;

    internal async ValueTask PublishAsync(
        Publication publication, bool requiresQueue, CancellationToken cancellationToken)
    {
        IChannel channel = _channel is { IsOpen: true } open
            ? open
            : await OpenOnceAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        await channel.BasicPublishAsync(
            publication.Exchange,
            publication.RoutingKey,
            requiresQueue,
            publication.Properties,
            publication.Body,
            cancellationToken).ConfigureAwait(false);
        if (!_isRefused)
            return;
        _isRefused = false;
        report(null);
    }

    private Task<IChannel> OpenOnceAsync()
    {
        lock (_sync)
        {
            if (_channel is { IsOpen: true } open)
                return Task.FromResult(open);
            return _opening is { IsCompleted: false } ? _opening : _opening = OpenAsync();
        }
    }

    private async Task<IChannel> OpenAsync()
    {
        IChannel channel = await connection.CreateChannelAsync(Confirms, CancellationToken.None).ConfigureAwait(false);
        channel.ChannelShutdownAsync += ExplainAsync;
        return _channel = channel;
    }

    private Task ExplainAsync(object sender, ShutdownEventArgs reason)
    {
        if (reason.ReplyCode == BrokerErrors.NotFound)
        {
            end(new IOException(BrokerErrors.Describe(reason)));
        }
        else if (reason.ReplyCode == BrokerErrors.AccessRefused)
        {
            _isRefused = true;
            report(BrokerErrors.Describe(reason));
        }

        return Task.CompletedTask;
    }
}
