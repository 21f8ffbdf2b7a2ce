using Catga;
using Catga.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace DotNextCluster;

/// <summary>Lists the parcels, including each one whose registration was confirmed before the query.</summary>
internal sealed record ListParcels : IQuery<string>;

[ForwardToLeader]
internal sealed class ListParcelsHandler(IRaftCluster raft, ParcelRegister register)
    : IRequestHandler<ListParcels, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(ListParcels request, CancellationToken cancellationToken)
    {
        // A new leader may not have applied all committed entries yet.
        await raft.ApplyReadBarrierAsync(cancellationToken);
        return string.Join('\n', register.Parcels);
    }
}
