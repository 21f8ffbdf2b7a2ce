using Catga.Raft.Identity;

namespace Catga.Raft.Membership;

/// <summary>The progress of all members except the leader, and what a quorum of the voters has reached.</summary>
internal sealed class FollowerSet(MemberId self)
{
    private readonly List<FollowerProgress> _all = [];

    // The progress of each voter; null for the leader itself. It is kept because every step asks for a quorum.
    private FollowerProgress?[] _voters = [];

    public IReadOnlyList<FollowerProgress> All => _all;

    public FollowerProgress? Find(MemberId member)
    {
        foreach (FollowerProgress follower in _all)
        {
            if (follower.Member == member)
                return follower;
        }

        return null;
    }

    /// <summary>Applies a new configuration: adds new members, and removes former ones.</summary>
    public void Adopt(ClusterConfiguration configuration, Func<MemberId, FollowerProgress> begin)
    {
        _all.RemoveAll(one => !configuration.IsVoter(one.Member) && !configuration.IsLearner(one.Member));
        foreach (MemberId member in configuration.Members)
        {
            if (member != self && Find(member) is null)
                _all.Add(begin(member));
        }

        _voters = [.. System.Linq.Enumerable.Select(configuration.Voters, Find)];
    }

    /// <summary>
    /// Returns the highest value that more than half of the voters have reached. The leader's own value counts only if
    /// it is a voter (dissertation §4.2.2).
    /// </summary>
    public long ReachedByQuorum(Func<FollowerProgress, long> value, long own)
    {
        Span<long> values = stackalloc long[_voters.Length];
        for (int i = 0; i < values.Length; i++)
            values[i] = _voters[i] is { } follower ? value(follower) : own;
        return Quorum.Reached(values);
    }
}
