using System.Diagnostics.CodeAnalysis;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Keeps one peer connected, according to the <see cref="ConnectionTieBreaker"/>.</summary>
[SuppressMessage(
    "Design", "CA1001:Types that own disposable fields should be disposable",
    Justification = "The source has no timer and holds no resources.")]
internal sealed class PeerDialer(
    Uri endpoint,
    RaftTransport transport,
    PeerTable table,
    RaftTransportOptions options,
    TimeProvider clock,
    ILogger logger)
{
    private readonly CancellationTokenSource _stopping = new();
    private TimeSpan _backOff = options.FirstBackOff;

    public Task Ended { get; private set; } = Task.CompletedTask;

    public void Start() => Ended = Task.Run(DialUntilStoppedAsync);

    public void Stop() => _ = _stopping.CancelAsync();

    private async Task DialUntilStoppedAsync()
    {
        CancellationToken stopping = _stopping.Token;
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                if (await IsStreamMissingAsync(stopping).ConfigureAwait(false))
                    await DialOnceAsync(stopping).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                // The dialer must continue after any exception, or the node would never connect to this peer again.
                TransportLog.DialingFailed(logger, failure, endpoint);
                await PauseAsync(options.MaxBackOff, stopping).ConfigureAwait(false);
            }
        }
    }

    // Waits until there is no connection. The other side gets time to connect first.
    private async Task<bool> IsStreamMissingAsync(CancellationToken cancellationToken)
    {
        if (table.FindAt(endpoint) is { } open)
        {
            await open.Ended.WaitAsync(cancellationToken).ConfigureAwait(false);
            _backOff = options.FirstBackOff;
            return false;
        }

        TimeSpan headStart = ConnectionTieBreaker.HeadStart(options.LocalEndpoint, endpoint, options.HeadStart);
        if (headStart > TimeSpan.Zero)
            await PauseAsync(headStart, cancellationToken).ConfigureAwait(false);
        return table.FindAt(endpoint) is null;
    }

    private async Task DialOnceAsync(CancellationToken cancellationToken)
    {
        try
        {
            long start = clock.GetTimestamp();
            await transport.DialAsync(endpoint, cancellationToken).ConfigureAwait(false);

            // A connection that was closed immediately counts as a failure.
            if (clock.GetElapsedTime(start) > options.MaxBackOff * 4)
                _backOff = options.FirstBackOff;
            else
                await BackOffAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (PeerConnectionException refusal)
        {
            transport.LogFailure(endpoint.ToString(), refusal);
            if (refusal.Failure is PeerConnectionFailure.NotAuthenticated or PeerConnectionFailure.ProtocolError)
                await PauseAsync(options.AuthenticationBackOff, cancellationToken).ConfigureAwait(false);
            else
                await BackOffAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task BackOffAsync(CancellationToken cancellationToken)
    {
        await PauseAsync(_backOff, cancellationToken).ConfigureAwait(false);
        _backOff = TimeSpan.FromTicks(Math.Min(_backOff.Ticks * 2, options.MaxBackOff.Ticks));
    }

    // The backoff is randomized between half and all of the given time, so that nodes do not all reconnect at once.
    private async Task PauseAsync(TimeSpan time, CancellationToken cancellationToken)
    {
#pragma warning disable CA5394 // This number does not have to be secret.
        double share = 0.5 + (Random.Shared.NextDouble() / 2);
#pragma warning restore CA5394
        await Task.Delay(time * share, clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
