namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Runs the commands that arrive from other nodes, regardless of the transport.</summary>
internal sealed class IncomingCommandDispatcher(
    ForwardedCommandRunner runner, RetryShutdownDelay shutdownDelay, ILogger<CommandEndpoint> logger)
{
    /// <summary>Runs a command. Throws only if the sender has stopped waiting.</summary>
    public async Task<ForwardedCommandResponse> RunAsync(ForwardedCommand command, CancellationToken cancellationToken)
    {
        try
        {
            return await runner.RunAsync(command, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            ForwardingLog.HandlerFailed(logger, failure, command.Message, command.CommandId);
            return ForwardedCommandResponse.Unknown(
                command, "An error occurred on the leader. See its log for details.");
        }
        finally
        {
            if (cancellationToken.IsCancellationRequested)
            {
                shutdownDelay.OnSenderLeft();
                ForwardingLog.SenderLeft(logger, command.Message, command.CommandId);
            }
        }
    }
}
