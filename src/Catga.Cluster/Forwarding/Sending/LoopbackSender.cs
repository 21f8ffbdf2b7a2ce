using Catga.Cluster.Forwarding.Receiving;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Sends a command to this node itself, which runs it as if another node had sent it.</summary>
internal sealed class LoopbackSender(ForwardedCommandRunner runner)
{
    public Task<ForwardedCommandResponse> SendAsync(ForwardedCommand command, CancellationToken cancellationToken)
    {
        // The HTTP context of the command must not replace that of the request which is being handled here.
        using (ExecutionContext.SuppressFlow())
            return Task.Run(() => runner.RunAsync(command, cancellationToken), cancellationToken);
    }
}
