using Catga.Startup;
using Polly;

namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Sends a command to any one node, even this one. It retries while that node is connected.</summary>
internal sealed class NodeSender(
    IClusterCoordinator coordinator,
    ICommandTransport transport,
    LoopbackSender loopback,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock,
    RuntimeWarnings? warnings = null)
{
    private readonly TimeSpan _attemptTimeout = cluster.Value.Forwarding.AttemptTimeout;

    private readonly ResiliencePipeline<ForwardedCommandResponse> _retries =
        CommandSender.CreateRetries(cluster.Value.Forwarding, clock);

    /// <summary>Sends a command until its outcome is known, its deadline has passed, or the node is gone.</summary>
    public async ValueTask<ForwardedCommandResponse> SendAsync(
        ClusterMember member, ForwardedCommand command, CancellationToken cancellationToken)
    {
        command = command with { IsForThisNode = true };
        if (member.NodeId == coordinator.NodeId)
            return await loopback.SendAsync(command, cancellationToken).ConfigureAwait(false);

        long start = clock.GetTimestamp();
        string? loss = null; // Why the most recent attempt that may have run got no response.
        ForwardedCommandResponse response =
            await _retries.ExecuteAsync(AttemptAsync, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        WarnOfOtherNode(member, response);
        if (response.Outcome == ForwardedOutcome.NotExecuted && loss is not null)
        {
            bool isLate = clock.GetElapsedTime(start) >= command.Timeout;
            return ForwardedCommandResponse.Unknown(
                command, isLate ? $"No response arrived within {command.Limit}." : loss);
        }

        // A node that cannot be reached does not mean that there is no leader.
        return response.Error is { Code: ClusterErrorCodes.NoLeader } error
            ? response with { Error = error with { Code = CatgaErrorCodes.Unavailable } }
            : response;

        async ValueTask<ForwardedCommandResponse> AttemptAsync(CancellationToken cancellationToken)
        {
            TimeSpan age = clock.GetElapsedTime(start);
            TimeSpan left = command.Timeout - age;
            if (left <= TimeSpan.Zero)
            {
                return ForwardedCommandResponse.NotExecuted(
                    CatgaError.Unavailable($"{member.Endpoint} did not respond in time."));
            }

            ForwardedCommand attempt = command with { Age = age, Timeout = left, BegunTerm = loss is null ? null : 0 };
            TimeSpan limit = left < _attemptTimeout ? left : _attemptTimeout;
            ForwardedCommandResponse latest =
                await transport.SendAsync(member.Endpoint, attempt, limit, cancellationToken).ConfigureAwait(false);
            if (latest.Outcome == ForwardedOutcome.Unknown)
                loss = latest.Failure ?? "An earlier attempt may have run.";
            return latest with { MayRetry = latest.MayRetry && IsConnected(member.Endpoint) };
        }
    }

    /// <summary>Whether this node is connected to the member at an address.</summary>
    public bool IsConnected(string endpoint) =>
        coordinator.Members.Any(member => member.Endpoint == endpoint && member.IsHealthy);

    private void WarnOfOtherNode(ClusterMember member, ForwardedCommandResponse response)
    {
        if (member is { IsHealthy: true, NodeId: { } expected } && response.Node is { } actual && actual != expected)
        {
            warnings?.Warn(
                WarningCode.SharedNodeAddress,
                $"A message for the node at {member.Endpoint} reached another node. Unless that node has just been "
                + "replaced, several nodes share this address. Set Cluster:LocalNodeEndpoint to each node's own "
                + "address, not to that of a load balancer.");
        }
    }
}
