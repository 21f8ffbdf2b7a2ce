using Catga.Raft.Hosting.Transport;
using DotNext.Net.Cluster.Consensus.Raft.Http;

namespace Catga.Cluster.DotNext;

/// <summary>Fails pre-vote requests for as long as <see cref="CampaignGate"/> keeps this node from leading.</summary>
internal sealed class PreVoteDelayHandler(CampaignGate gate, HttpClusterMemberConfiguration node) : DelegatingHandler
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) =>
        PeerGuard.FindMessageType(request) is "PreVote"
        && !gate.MayCampaign(TimeSpan.FromMilliseconds(node.LowerElectionTimeout))
            ? Task.FromException<HttpResponseMessage>(
                new HttpRequestException("This node does not request votes until its server is listening."))
            : base.SendAsync(request, cancellationToken);
}
