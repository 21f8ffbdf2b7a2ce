using Catga.Raft.Hosting.Transport;
using DotNext.Net.Cluster.Consensus.Raft.Http;

namespace Catga.Cluster.DotNext;

/// <summary>Decides when this node asks for votes, and how long it waits for each.</summary>
/// <param name="gate">Keeps this node from leading while its port is closed.</param>
/// <param name="node">DotNext's settings.</param>
/// <param name="limitsVotes">False if the application has chosen DotNext's timeouts.</param>
internal sealed class VoteHandler(CampaignGate gate, HttpClusterMemberConfiguration node, bool limitsVotes)
    : DelegatingHandler
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string? type = PeerGuard.FindMessageType(request);
        TimeSpan electionTimeout = TimeSpan.FromMilliseconds(node.LowerElectionTimeout);
        if (type is "PreVote" && !gate.MayCampaign(electionTimeout))
            throw new HttpRequestException("This node does not request votes until its server is listening.");
        if (!limitsVotes || type is not ("PreVote" or "RequestVote"))
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);

        // DotNext waits for all members, and abandons an election that outlasts the timeout. With the longer limit of
        // heartbeats, one paused node would therefore prevent every election.
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(electionTimeout);
        return await base.SendAsync(request, limit.Token).ConfigureAwait(false);
    }
}
