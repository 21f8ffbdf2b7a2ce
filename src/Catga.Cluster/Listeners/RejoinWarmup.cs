using Catga.Background;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Locks;
using Catga.Raft.Hosting;

namespace Catga.Cluster.Listeners;

/// <summary>Warms up a node that rejoins a running cluster: it sends a first command and catches up with the data
/// before its server listens.</summary>
/// <remarks>
/// Otherwise, the first clients would wait until the node has found the leader and JIT-compiled the code for their
/// commands. If no other node knows a leader, the server listens at once.
/// </remarks>
internal sealed class RejoinWarmup(
    IRaftHost host,
    IMediator mediator,
    CommandSerializer serializer,
    HttpCommandTransport transport,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock)
    : IHostedService
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarmupTimeout = TimeSpan.FromSeconds(10);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (cluster.Value.IsAlone)
            return;

        using TimeLimit limit = new(WarmupTimeout, clock, cancellationToken);
        try
        {
            // Releasing a lock that nobody holds changes nothing, and leaders of every version know this command.
            LockRequest command = new(LockAction.Release, "", Guid.NewGuid());
            IEnumerable<Task<bool>> questions =
                from member in host.Status.Members
                where member.Endpoint != host.Status.Endpoint
                select KnowsLeaderAsync(Endpoints.Format(member.Endpoint), command, limit.Token);
            bool[] answers = await Task.WhenAll(questions).ConfigureAwait(false);
            if (host.Status.Phase != ClusterPhase.Member || !answers.Contains(true))
                return;

            _ = await mediator.SendAsync<LockRequest, LockReply>(command, limit.Token).ConfigureAwait(false);
            _ = await host.AwaitReadIndexAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Startup continues after the timeout, and the health check reports what is missing.
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task<bool> KnowsLeaderAsync(string member, LockRequest command, CancellationToken cancellationToken)
    {
        CommandContext context = new() { CommandId = Guid.NewGuid(), Timeout = ResponseTimeout };
        if (serializer.Write(command, typeof(LockReply), context, out ForwardedCommand? written) is not null)
            return false;

        ForwardedCommandResponse answer =
            await transport.SendAsync(member, written!, ResponseTimeout, cancellationToken).ConfigureAwait(false);
        return answer.Outcome == ForwardedOutcome.Succeeded || answer.Leader is not null;
    }
}
