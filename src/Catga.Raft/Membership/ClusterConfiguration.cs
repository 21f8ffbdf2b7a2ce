using Catga.Raft.Identity;

namespace Catga.Raft.Membership;

/// <summary>The members of the cluster, their addresses, and the feature level that all of them support.</summary>
public sealed class ClusterConfiguration : IEquatable<ClusterConfiguration>
{
    private readonly MemberId[] _voters;
    private readonly MemberId[] _learners;
    private readonly SortedDictionary<string, string> _addresses = new(StringComparer.Ordinal);

    /// <summary>Creates a configuration.</summary>
    /// <param name="voters">
    /// The members that vote. Empty only on a node that is waiting to be added to a cluster.
    /// </param>
    /// <param name="learners">The members that receive the log but do not vote (dissertation §4.2.1).</param>
    /// <param name="addresses">The addresses of the members. Addresses of other nodes are ignored.</param>
    /// <param name="featureLevel">See <see cref="FeatureLevel"/>.</param>
    /// <exception cref="ArgumentException">A node is listed more than once.</exception>
    public ClusterConfiguration(
        IEnumerable<MemberId> voters,
        IEnumerable<MemberId>? learners = null,
        IReadOnlyDictionary<NodeId, string>? addresses = null,
        int featureLevel = 0)
    {
        _voters = [.. voters];
        _learners = [.. learners ?? []];
        Array.Sort(_voters, MemberId.Compare);
        Array.Sort(_learners, MemberId.Compare);
        FeatureLevel = featureLevel;

        HashSet<NodeId> names = [];
        foreach (MemberId member in Members)
        {
            if (!names.Add(member.Node))
                throw new ArgumentException($"The node {member.Node} is listed twice.", nameof(voters));
            if (addresses is not null && addresses.TryGetValue(member.Node, out string? address))
                _addresses.Add(member.Node.Value, address);
        }
    }

    /// <summary>An empty configuration, used by a node that is waiting to be added to a cluster.</summary>
    public static ClusterConfiguration Empty { get; } = new([]);

    /// <summary>The members that vote, in a fixed order.</summary>
    public IReadOnlyList<MemberId> Voters => _voters;

    /// <summary>The members that receive the log but do not vote, in a fixed order.</summary>
    public IReadOnlyList<MemberId> Learners => _learners;

    /// <summary>
    /// The feature level that every member supports. A leader writes nothing that needs a higher level. The level is
    /// raised by a log entry, and never lowered.
    /// </summary>
    /// <value>Default: 0. Raft itself does not interpret the level.</value>
    public int FeatureLevel { get; }

    /// <summary>The addresses of the members by node name. Raft itself does not interpret them.</summary>
    public IReadOnlyDictionary<string, string> Addresses => _addresses;

    /// <summary>All members: the voters, then the learners.</summary>
    public IEnumerable<MemberId> Members => [.. _voters, .. _learners];

    /// <summary>Checks whether a member votes. Another incarnation of the same node is a different member.</summary>
    /// <param name="member">The member.</param>
    /// <returns>True if the member's vote counts.</returns>
    public bool IsVoter(MemberId member) => Array.IndexOf(_voters, member) >= 0;

    /// <summary>Checks whether a member is a learner. Another incarnation is a different member.</summary>
    /// <param name="member">The member.</param>
    /// <returns>True if the member receives the log without a vote.</returns>
    public bool IsLearner(MemberId member) => Array.IndexOf(_learners, member) >= 0;

    /// <summary>Returns the address of a member.</summary>
    /// <param name="node">The name of the node.</param>
    /// <returns>The address, or null if none was given.</returns>
    public string? AddressOf(NodeId node) => _addresses.GetValueOrDefault(node.Value);

    /// <inheritdoc/>
    public bool Equals(ClusterConfiguration? other) =>
        other is not null
        && _voters.AsSpan().SequenceEqual(other._voters)
        && _learners.AsSpan().SequenceEqual(other._learners)
        && FeatureLevel == other.FeatureLevel
        && System.Linq.Enumerable.SequenceEqual(_addresses, other._addresses);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ClusterConfiguration);

    /// <inheritdoc/>
    public override int GetHashCode() => (_voters.Length * 31) + _learners.Length;

    /// <summary>Returns a configuration with other members and the same feature level.</summary>
    internal ClusterConfiguration With(
        IEnumerable<MemberId> voters, IEnumerable<MemberId> learners, NodeId? newcomer = null, string? address = null)
    {
        Dictionary<NodeId, string> addresses = AddressesByNode();
        if (newcomer is { } node && address is not null)
            addresses[node] = address;
        return new ClusterConfiguration(voters, learners, addresses, FeatureLevel);
    }

    /// <summary>Returns a configuration with the same members and another feature level.</summary>
    internal ClusterConfiguration At(int featureLevel) => new(_voters, _learners, AddressesByNode(), featureLevel);

    /// <inheritdoc/>
    public override string ToString() =>
        _learners.Length == 0
            ? string.Join(' ', _voters)
            : $"{string.Join(' ', _voters)}, learning: {string.Join(' ', _learners)}";

    private Dictionary<NodeId, string> AddressesByNode()
    {
        Dictionary<NodeId, string> addresses = [];
        foreach ((string node, string address) in _addresses)
            addresses[new NodeId(node)] = address;
        return addresses;
    }
}
