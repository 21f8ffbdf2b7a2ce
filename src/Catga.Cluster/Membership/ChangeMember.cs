using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Cluster.Engines;

namespace Catga.Cluster.Membership;

/// <summary>Asks the leader to change the members.</summary>
/// <param name="Change">What happens to the member.</param>
/// <param name="Member">The address of a node to add; otherwise the name of a member.</param>
/// <param name="Wait">How long the leader may wait for the change before it responds.</param>
[MessageName("catga.member.v1")]
internal sealed record ChangeMember(MemberChange Change, string Member, TimeSpan Wait) : ICommand<ChangeMemberReply>;

/// <summary>The leader's response to <c>ChangeMember</c>: whether the change is done or still in progress.</summary>
internal sealed record ChangeMemberReply(bool IsDone);

/// <summary>Asks any node for its members. <see cref="MembershipClient"/> sends it from outside the cluster.</summary>
/// <param name="Change">A change that the node makes first; null for none.</param>
/// <param name="Member">The address of a node to add, or the name of a member to remove.</param>
[MessageName(Name)]
internal sealed record ListMembers(MemberChange? Change = null, string Member = "")
    : ICommand<IReadOnlyList<ClusterMember>>
{
    public const string Name = "catga.members.v1";
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ChangeMember))]
[JsonSerializable(typeof(ChangeMemberReply))]
[JsonSerializable(typeof(ListMembers))]
[JsonSerializable(typeof(IReadOnlyList<ClusterMember>))]
internal sealed partial class MembershipJson : JsonSerializerContext;

/// <summary>Changes the members on the leader, for callers on any node.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class ChangeMemberHandler(IClusterEngine engine, MemberChangeRunner changes, TimeProvider clock)
    : IRequestHandler<ChangeMember, ChangeMemberReply>
{
    public async ValueTask<CatgaResult<ChangeMemberReply>> HandleAsync(
        ChangeMember request, CancellationToken cancellationToken)
    {
        bool isKnown = engine.Status.Members.Any(member => member.NodeId == request.Member);
        if (request.Change != MemberChange.Add && !isKnown)
            return CatgaError.NotFound($"member with the name {request.Member}");

        try
        {
            CatgaError? refusal = await changes.StartAsync(request.Change, request.Member)
                .WaitAsync(request.Wait, clock, cancellationToken).ConfigureAwait(false);
            return refusal is null ? new ChangeMemberReply(IsDone: true) : refusal;
        }
        catch (TimeoutException)
        {
            return new ChangeMemberReply(IsDone: false);
        }
    }
}

/// <summary>Lists the members for a program that is not a node.</summary>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class ListMembersHandler(IClusterMembership membership)
    : IRequestHandler<ListMembers, IReadOnlyList<ClusterMember>>
{
    public async ValueTask<CatgaResult<IReadOnlyList<ClusterMember>>> HandleAsync(
        ListMembers request, CancellationToken cancellationToken)
    {
        CatgaResult<Unit> changed = request.Change switch
        {
            null => CatgaResult.Success(),
            MemberChange.Add => await membership.AddAsync(request.Member, cancellationToken).ConfigureAwait(false),
            MemberChange.Remove =>
                await membership.RemoveAsync(request.Member, cancellationToken).ConfigureAwait(false),
            _ => CatgaError.Invalid("Only the leader can remove a member's vote."),
        };
        return changed.IsSuccess ? CatgaResult.Success(membership.Members) : changed.Error;
    }
}
