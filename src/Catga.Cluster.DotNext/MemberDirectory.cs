using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Diagnostics;
using System.Net;
using System.Numerics;
using Catga.Raft.Hosting.Runtime;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft.Extensions;

namespace Catga.Cluster.DotNext;

/// <summary>Describes DotNext's members, and reports their changes.</summary>
/// <remarks>
/// It regularly asks each member for its metadata. That also tells a follower which other followers are running.
/// DotNext's membership events would not be enough, because it raises them before it updates its list.
/// </remarks>
internal sealed class MemberDirectory(IDotNextTransport transport, ElectionBreak electionBreak, Action changed)
{
    /// <summary>The metadata key with which a node tells the others that it never leads.</summary>
    public const string RoleKey = "catga-role";

    private const int MaxSkippedRounds = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly Description Unknown = new(ReadOnlyDictionary<string, string>.Empty);

    private readonly ConcurrentDictionary<string, Description> _descriptions = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<IClusterMember, bool> _pendingRequests = new();
    private readonly ConcurrentDictionary<string, int> _unavailableRounds = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private IReadOnlyList<ClusterMember> _reported = [];

    /// <summary>The members, in the same order on every node.</summary>
    public IReadOnlyList<ClusterMember> Members =>
        [.. transport.Cluster.Members.Select(Translate).OrderBy(member => member.NodeId, StringComparer.Ordinal)];

    /// <summary>Returns the address of the leader's server; null while its metadata is needed and missing.</summary>
    public string? FindEndpoint(EndPoint leader) =>
        _descriptions.TryGetValue(transport.NameOf(leader), out Description? description)
            ? transport.FindEndpoint(leader, description.Published)
            : transport.NeedsMetadataOfLeader ? null : transport.FindEndpoint(leader, Unknown.Published);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            Refresh(cancellationToken);

            // The application's clock may be a test clock that never advances.
            await Task.Delay(Interval, BootClock.Best, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Asks each member for its metadata, unless a request to that member is in progress.</summary>
    public void Refresh(CancellationToken cancellationToken)
    {
        foreach (IClusterMember member in transport.Cluster.Members.Where(IsDue))
            _ = RefreshAsync(member, cancellationToken);
        ReportChange();
    }

    // DotNext logs each failed request with a stack trace, so an unavailable member is asked with a backoff.
    private bool IsDue(IClusterMember member)
    {
        string name = transport.NameOf(member.EndPoint);
        if (member.Status != ClusterMemberStatus.Unavailable || member.IsLeader)
        {
            _unavailableRounds.TryRemove(name, out _);
            return true;
        }

        int round = _unavailableRounds.AddOrUpdate(name, 1, static (_, rounds) => rounds + 1);
        return BitOperations.IsPow2(round) || round % MaxSkippedRounds == 0;
    }

    private async Task RefreshAsync(IClusterMember member, CancellationToken cancellationToken)
    {
        if (!_pendingRequests.TryAdd(member, true))
            return;

        string name = transport.NameOf(member.EndPoint);
        Description? known = _descriptions.GetValueOrDefault(name);
        Description? current = await AskAsync(member, cancellationToken).ConfigureAwait(false);
        _pendingRequests.TryRemove(member, out _);

        // Members are compared by the identity of their metadata, so an equal description is not replaced.
        if (current is null ? known is null && member.IsLeader : !current.HasSameContent(known))
        {
            _descriptions[name] = current ?? Unknown;
            changed();
        }

        ReportChange();
    }

    private static async Task<Description?> AskAsync(IClusterMember member, CancellationToken cancellationToken)
    {
        // An unrecorded parent activity keeps the request from starting a trace on either node.
        using Activity unrecorded = new Activity(nameof(MemberDirectory)).Start();
        try
        {
            return new(await member.GetMetadataAsync(refresh: true, cancellationToken).ConfigureAwait(false));
        }
        catch (Exception)
        {
            return null; // DotNext logs that the member is unavailable, and the next request tries again.
        }
    }

    private void ReportChange()
    {
        lock (_lock)
        {
            IReadOnlyList<ClusterMember> members = Members;
            if (members.SequenceEqual(_reported))
                return;
            _reported = members;
        }

        changed();
    }

    private ClusterMember Translate(IClusterMember member)
    {
        string name = transport.NameOf(member.EndPoint);
        Description description = _descriptions.GetValueOrDefault(name, Unknown);
        bool isStandby = member.IsRemote
            ? description.Published.GetValueOrDefault(RoleKey) == nameof(MemberRole.Standby)
            : transport.Cluster is IStandbyModeSupport { Standby: true } && !electionBreak.IsActive;
        return new ClusterMember(
            name,
            transport.FindEndpoint(member.EndPoint, description.Published) ?? RaftClusterConfiguration.NoEndpoint,
            isStandby ? MemberRole.Standby : MemberRole.Voter,
            !member.IsRemote || member.Status == ClusterMemberStatus.Available)
        {
            Metadata = description.Metadata,
        };
    }

    private sealed class Description(IReadOnlyDictionary<string, string> published)
    {
        /// <summary>All metadata of the member.</summary>
        public Dictionary<string, string> Published { get; } = published.ToDictionary(StringComparer.Ordinal);

        /// <summary>The metadata without Catga's own keys.</summary>
        public IReadOnlyDictionary<string, string> Metadata { get; } = published
            .Where(pair => pair.Key is not (RoleKey or TcpTransport.EndpointKey))
            .ToDictionary(StringComparer.Ordinal).AsReadOnly();

        public bool HasSameContent(Description? other) =>
            other?.Published.Count == Published.Count && !Published.Except(other.Published).Any();
    }
}
