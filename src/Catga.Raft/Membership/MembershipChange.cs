using Catga.Raft.Identity;

namespace Catga.Raft.Membership;

/// <summary>A step to the next configuration. It changes at most one voter (dissertation §4.1).</summary>
public abstract record MembershipChange
{
    internal abstract ClusterConfiguration ApplyTo(ClusterConfiguration configuration);

    private static List<MemberId> Without(IReadOnlyList<MemberId> members, MemberId gone) =>
        [.. System.Linq.Enumerable.Where(members, member => member != gone)];

    /// <summary>Adds a node that receives the log but does not vote yet.</summary>
    /// <param name="Member">The new member.</param>
    /// <param name="Address">The address of the new member.</param>
    public sealed record AddLearner(MemberId Member, string? Address = null) : MembershipChange
    {
        internal override ClusterConfiguration ApplyTo(ClusterConfiguration configuration) =>
            configuration.With(
                configuration.Voters, [.. configuration.Learners, Member], newcomer: Member.Node, Address);
    }

    /// <summary>Turns a learner that has caught up into a voter.</summary>
    /// <param name="Member">The learner.</param>
    public sealed record Promote(MemberId Member) : MembershipChange
    {
        internal override ClusterConfiguration ApplyTo(ClusterConfiguration configuration) =>
            configuration.With([.. configuration.Voters, Member], Without(configuration.Learners, Member));
    }

    /// <summary>
    /// Turns a voter into a learner, so that it no longer counts toward the majority. The leader demotes failed
    /// members, but cannot demote itself. <see cref="Promote"/> makes the member a voter again.
    /// </summary>
    /// <param name="Member">The voter.</param>
    public sealed record Demote(MemberId Member) : MembershipChange
    {
        internal override ClusterConfiguration ApplyTo(ClusterConfiguration configuration) =>
            configuration.With(Without(configuration.Voters, Member), [.. configuration.Learners, Member]);
    }

    /// <summary>Removes a voter or a learner. The leader can remove itself.</summary>
    /// <param name="Member">The member to remove.</param>
    public sealed record Remove(MemberId Member) : MembershipChange
    {
        internal override ClusterConfiguration ApplyTo(ClusterConfiguration configuration) =>
            configuration.With(Without(configuration.Voters, Member), Without(configuration.Learners, Member));
    }

    /// <summary>
    /// Replaces a member that has lost its state with the node's new incarnation, which starts as a learner. The
    /// removal and the addition happen in one step, so that the node is not lost if the leader fails in between.
    /// </summary>
    /// <param name="Former">The incarnation whose state is lost.</param>
    /// <param name="Member">The new incarnation of the same node.</param>
    /// <param name="Address">The current address of the node.</param>
    public sealed record Replace(MemberId Former, MemberId Member, string? Address = null) : MembershipChange
    {
        internal override ClusterConfiguration ApplyTo(ClusterConfiguration configuration) =>
            configuration.With(
                Without(configuration.Voters, Former),
                [.. Without(configuration.Learners, Former), Member],
                newcomer: Member.Node,
                Address);
    }

    /// <summary>Changes a member's address. The member keeps its state and its vote.</summary>
    /// <param name="Member">The member.</param>
    /// <param name="Address">Its new address.</param>
    public sealed record Move(MemberId Member, string Address) : MembershipChange
    {
        internal override ClusterConfiguration ApplyTo(ClusterConfiguration configuration) =>
            configuration.With(configuration.Voters, configuration.Learners, Member.Node, Address);
    }

    /// <summary>Raises the feature level, so that the leader can write data that needs it.</summary>
    /// <param name="FeatureLevel">The new level. It must be higher than the current one.</param>
    public sealed record RaiseFeatureLevel(int FeatureLevel) : MembershipChange
    {
        internal override ClusterConfiguration ApplyTo(ClusterConfiguration configuration) =>
            configuration.At(FeatureLevel);
    }
}
