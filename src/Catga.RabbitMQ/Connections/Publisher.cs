using Catga.RabbitMQ.Formats;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Connections;

/// <summary>Publishes messages on a dedicated channel.</summary>
/// <remarks>
/// The broker closes the channel when it rejects a message. The next publish opens a new channel rather than ending the
/// session, because the messages that are being handled would not survive that.
/// </remarks>
/// <param name="connection">The connection.</param>
/// <param name="end">Ends the session, so that the exchanges are declared again.</param>
/// <param name="report">Reports why publishing is blocked; null when it is possible again.</param>
internal sealed class Publisher(IConnection connection, Action<Exception> end, Action<string?> report)
{
    /// <summary>With both options, a publish completes when the broker confirms it.</summary>
    internal static readonly CreateChannelOptions Confirms = new(
        publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true);

    /// <summary>
    /// How long an in-flight message may still be confirmed after its caller or the session has stopped. Without the
    /// confirm, the outbox publishes it again. Uses real time, because a test can freeze the clock.
    /// </summary>
    private static readonly TimeSpan TimeToConfirm = TimeSpan.FromSeconds(2);

    private readonly Lock _sync = new();
    private readonly TaskCompletionSource _allConfirmed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IChannel? _channel;
    private Task<IChannel>? _channelTask;
    private volatile bool _isRefused;
    private int _unconfirmedCount;
    private bool _isClosed;

    internal async ValueTask PublishAsync(
        Publication publication, bool requiresQueue, CancellationToken cancellationToken)
    {
        IChannel channel = _channel is { IsOpen: true } open
            ? open
            : await OpenOnceAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        using CancellationTokenSource late = new();
        using CancellationTokenRegistration stop = cancellationToken.UnsafeRegister(
            static source => ((CancellationTokenSource)source!).CancelAfter(TimeToConfirm), late);
        Begin();
        try
        {
            await channel.BasicPublishAsync(
                publication.Exchange,
                publication.RoutingKey,
                requiresQueue,
                publication.Properties,
                publication.Body,
                late.Token).ConfigureAwait(false);
        }
        finally
        {
            End();
        }

        if (!_isRefused)
            return;
        _isRefused = false;
        report(null);
    }

    /// <summary>Accepts no more messages, and waits for the confirms of in-flight messages.</summary>
    internal async Task CloseAsync()
    {
        lock (_sync)
        {
            _isClosed = true;
            if (_unconfirmedCount == 0)
                return;
        }

        await _allConfirmed.Task.WaitAsync(TimeToConfirm, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Begin()
    {
        lock (_sync)
        {
            if (_isClosed)
                throw new AlreadyClosedException(new(ShutdownInitiator.Application, Constants.ReplySuccess, "Closing"));
            _unconfirmedCount++;
        }
    }

    private void End()
    {
        lock (_sync)
        {
            if (--_unconfirmedCount == 0 && _isClosed)
                _allConfirmed.TrySetResult();
        }
    }

    private Task<IChannel> OpenOnceAsync()
    {
        lock (_sync)
        {
            if (_channel is { IsOpen: true } open)
                return Task.FromResult(open);
            return _channelTask is { IsCompleted: false } ? _channelTask : _channelTask = OpenAsync();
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
