using Catga.Background;
using Catga.Messaging;
using Catga.RabbitMQ.Formats;
using Catga.Startup;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Connections;

/// <summary>
/// Opens the connection and declares what the service needs. After any error, it starts again from the beginning.
/// </summary>
/// <remarks>
/// The client has automatic recovery, but it gives up if the first connection fails. It also ignores errors that close
/// only a channel, and consumers that the broker has cancelled.
/// </remarks>
internal sealed class BrokerConnection(
    IOptions<RabbitMqOptions> options,
    IMessageFormat format,
    IEnumerable<IBrokerSessionParticipant> parts,
    IHostEnvironment application,
    IServiceProvider services,
    TimeProvider clock,
    ILogger<BrokerConnection> logger) : BackgroundService
{
    private static readonly TimeSpan FirstBackoff = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(5);

    private volatile TaskCompletionSource<BrokerSession> _session = CreatePromise();

    /// <summary>Why the service is not connected; null while it is.</summary>
    internal string? Problem { get; private set; } = "The connection has not been opened yet.";

    /// <summary>Waits until there is a connection.</summary>
    /// <exception cref="BusUnavailableException">
    /// The caller stopped waiting. The message describes the problem.
    /// </exception>
    internal async ValueTask<BrokerSession> GetSessionAsync(CancellationToken cancellationToken)
    {
        Task<BrokerSession> session = _session.Task;
        if (session.IsCompletedSuccessfully)
            return await session.ConfigureAwait(false);
        try
        {
            return await session.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled) when (Problem is { } problem)
        {
            throw new BusUnavailableException($"There is no connection to RabbitMQ. {problem}", cancelled);
        }
    }

    // Uses real time, so that shutdown also completes in a test that has frozen the clock.
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(parts.Select(part => part.DrainAsync()))
            .WaitAsync(options.Value.StopTimeout, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await ConnectAgainAndAgainAsync(stoppingToken).ConfigureAwait(false);
        }
        finally
        {
            foreach (IBrokerSessionParticipant part in parts)
                await part.CompleteAsync().ConfigureAwait(false);
        }
    }

    private async Task ConnectAgainAndAgainAsync(CancellationToken cancellationToken)
    {
        int failures = 1;
        string consequence = " A new handler may miss events that are published before this process first connects.";
        while (true)
        {
            try
            {
                await RunSessionAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception) when (cancellationToken.IsCancellationRequested)
            {
                return; // While the service stops, the connection can end with any error.
            }
            catch (Exception failure)
            {
                string problem = BrokerErrors.Describe(failure);
                if (problem != Problem)
                    RabbitMqLog.Disconnected(logger, _session.Task.IsCompleted ? problem : problem + consequence);
                Problem = problem;
            }

            bool wasConnected = _session.Task.IsCompleted;
            if (wasConnected)
            {
                _session = CreatePromise();
                consequence = "";
            }

            failures = wasConnected ? 1 : failures + 1;
            await Task.Delay(ExponentialBackoff.Delay(failures, FirstBackoff, MaxBackoff), clock, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Connects and runs a session. Always ends with an exception that explains the disconnect.</summary>
    private async Task RunSessionAsync(CancellationToken cancellationToken)
    {
        IConnection connection = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        BrokerSession session = new(connection, ConnectAgainAsync, problem => Problem = problem);
        await using (session.ConfigureAwait(false))
        {
            await session.UseChannelAsync(
                channel => format.DeclareExchangesAsync(channel, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            foreach (IBrokerSessionParticipant part in parts)
                await part.StartAsync(session, cancellationToken).ConfigureAwait(false);
            connection.ConnectionBlockedAsync += (_, blocked) =>
                ReportAsync($"The broker is not accepting messages at the moment: {blocked.Reason}.");
            connection.ConnectionUnblockedAsync += (_, _) => ReportAsync(problem: null);
            Problem = null;
            RabbitMqLog.Connected(logger, connection.Endpoint.HostName, connection.Endpoint.Port);
            _session.SetResult(session);
            try
            {
                await session.Ended.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                await Task.WhenAll(parts.Select(part => part.FlushAsync()))
                    .WaitAsync(FlushTimeout, clock, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private Task<IConnection> ConnectAsync(CancellationToken cancellationToken) =>
        BrokerConnectionFactory.ConnectAsync(options.Value, application.ApplicationName, cancellationToken);

    // The broker can limit the connections of a user. If it is down instead, the first connection ends the session.
    private async Task<IConnection?> ConnectAgainAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await ConnectAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (BrokerUnreachableException failure)
        {
            if (new WarningFilter(services).Allows(WarningCode.OneConnection))
                RabbitMqLog.OneConnection(logger, BrokerErrors.Describe(failure));
            return null;
        }
    }

    private Task ReportAsync(string? problem)
    {
        Problem = problem;
        return Task.CompletedTask;
    }

    private static TaskCompletionSource<BrokerSession> CreatePromise() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
