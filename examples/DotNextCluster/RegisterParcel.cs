using System.Text;
using Catga;
using Catga.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace DotNextCluster;

/// <summary>Adds a parcel to the replicated state. A repeat changes nothing, so a client can resend it.</summary>
internal sealed record RegisterParcel(string Parcel) : ICommand<string>;

[ForwardToLeader]
internal sealed class RegisterParcelHandler(IRaftCluster raft, CommandScope commands)
    : IRequestHandler<RegisterParcel, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(RegisterParcel request, CancellationToken cancellationToken)
    {
        try
        {
            await raft.ReplicateAsync(Encoding.UTF8.GetBytes(request.Parcel).AsMemory(), token: cancellationToken);
            return $"registered {request.Parcel}";
        }
        catch (NotLeaderException)
        {
            // The next leader can still commit the entry.
            return ClusterErrors.OutcomeUnknown(commands.Current!.CommandId, "The leader has changed.");
        }
    }
}
