using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Hands leadership over to a node that has all singleton tasks of this leader, and more.</summary>
/// <remarks>Each such hand-over increases the number of running tasks, so leadership cannot move in a circle.</remarks>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class LeadershipOffers(
    SingletonTaskNames own,
    IClusterCoordinator coordinator,
    IClusterEngine engine,
    IServiceProvider services,
    ILogger<UnrunTaskCheck> logger) : IRequestHandler<OfferToLead, bool>
{
    // DotNext elects the successor itself. If that is another node, the offer is repeated.
    private bool CanNameSuccessor => engine is not IHasLimits limited || limited
        .FindLimits(new ClusterSettingsInUse(services))
        .All(limit => limit.Name != $"{nameof(IClusterCoordinator)}.{nameof(coordinator.HandOverAsync)}(nodeId)");

    public ValueTask<CatgaResult<bool>> HandleAsync(OfferToLead request, CancellationToken cancellationToken)
    {
        bool accepts = coordinator.IsLeader
            && request.Tasks.ToHashSet(StringComparer.Ordinal).IsProperSupersetOf(own.All)
            && coordinator.Members.Any(member => member.NodeId == request.Node && member.Role == MemberRole.Voter);

        // A hand-over waits for the running commands, which include this one.
        if (accepts)
        {
            using (ExecutionContext.SuppressFlow())
                _ = Task.Run(() => HandOverAsync(request.Node), CancellationToken.None);
        }

        return new(accepts);
    }

    private async Task HandOverAsync(string node)
    {
        try
        {
            UnrunTaskLog.HandingOver(logger, node);
            CatgaResult<Unit> handedOver = await coordinator
                .HandOverAsync(CanNameSuccessor ? node : null, CancellationToken.None).ConfigureAwait(false);
            if (handedOver.Error is { } refusal)
                UnrunTaskLog.NotHandedOver(logger, node, refusal.Message);
        }
        catch (Exception failure)
        {
            UnrunTaskLog.NotHandedOver(logger, node, failure.Message);
        }
    }
}

/// <summary>Offers the leader a successor with these tasks. The response is whether the leader accepts.</summary>
[MessageName("catga.background.offer_to_lead.v1")]
internal sealed record OfferToLead(string Node, string[] Tasks) : ICommand<bool>;
