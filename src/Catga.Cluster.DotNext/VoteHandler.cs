using System.Collections.Concurrent;
using Catga.Raft.Hosting.Transport;
using DotNext.Net.Cluster.Consensus.Raft.Http;

namespace Catga.Cluster.DotNext;

/// <summary>Decides when this node asks for votes, and how long it waits for other members.</summary>
/// <param name="gate">Keeps this node from leading while its port is closed.</param>
/// <param name="node">DotNext's settings.</param>
/// <param name="limitsVotes">False if the application has chosen DotNext's timeouts.</param>
internal sealed class VoteHandler(CampaignGate gate, HttpClusterMemberConfiguration node, bool limitsVotes)
    : DelegatingHandler
{
    // The members whose last request has timed out.
    private readonly ConcurrentDictionary<string, bool> _isSilent = new(StringComparer.Ordinal);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string? type = PeerGuard.FindMessageType(request);
        TimeSpan electionTimeout = TimeSpan.FromMilliseconds(node.LowerElectionTimeout);
        if (type is "PreVote" && !gate.MayCampaign(electionTimeout))
            throw new HttpRequestException("This node does not request votes until its server is listening.");
        if (!limitsVotes)
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);

        // DotNext waits for all members, and abandons an election that outlasts the timeout. With the longer limit of
        // heartbeats, one paused node would therefore prevent every election.
        string member = request.RequestUri!.Authority;
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (type is "PreVote" or "RequestVote")
            limit.CancelAfter(electionTimeout);

        // A new leader's first heartbeats are rejected, so their round also waits for all. It must end before the
        // followers begin another election.
        if (type is "AppendEntries" && _isSilent.GetValueOrDefault(member))
            limit.CancelAfter(electionTimeout / 2);

        try
        {
            HttpResponseMessage response = await base.SendAsync(request, limit.Token).ConfigureAwait(false);
            _isSilent[member] = false;
            return response;
        }
        catch (OperationCanceledException)
        {
            _isSilent[member] = true;
            throw;
        }
    }
}
