using Catga;
using Catga.Cluster;

namespace OrderSystem.Carriers;

/// <summary>Asks the feed of a carrier for its status, whichever node runs it.</summary>
internal sealed record GetFeedStatus(string Carrier) : IQuery<FeedStatus>;

internal sealed record FeedStatus(string Carrier, string Node, int Polls);

[ForwardToOwner<CarrierFeed>(nameof(GetFeedStatus.Carrier))]
internal sealed class GetFeedStatusHandler(IOwnedKey<CarrierFeed> feed, IClusterCoordinator cluster)
    : IRequestHandler<GetFeedStatus, FeedStatus>
{
    public ValueTask<CatgaResult<FeedStatus>> HandleAsync(GetFeedStatus request, CancellationToken cancellationToken) =>
        new(new FeedStatus(feed.Key, cluster.NodeId, feed.State.Polls));
}
