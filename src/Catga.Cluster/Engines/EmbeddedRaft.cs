using Catga.Cluster.Replication;
using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Identity;

namespace Catga.Cluster.Engines;

/// <summary>Makes the embedded Raft available as an engine.</summary>
internal sealed class EmbeddedRaft(IRaftHost host, TimeProvider clock, IReplicatedState? state = null)
    : IClusterEngine, IStartsBeforeHost, IAvoidsLeadership, IHasLimits
{
    // If a member has failed, its connection is closed within this time.
    private static readonly TimeSpan QuorumRetryTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan QuorumRetryDelay = TimeSpan.FromMilliseconds(250);

    private Translation? _latestTranslation;

    public string? FencingRefusal => null;

    public EngineLeadership? Leadership => Translate(host.Leadership);

    // The status is read more often than it changes, so the translated one is kept.
    public EngineStatus Status
    {
        get
        {
            RaftHostStatus source = host.Status;
            Translation? latest = Volatile.Read(ref _latestTranslation);
            if (!ReferenceEquals(latest?.Source, source))
                Volatile.Write(ref _latestTranslation, latest = new Translation(source, Translate(source, latest)));
            return latest!.Status;
        }
    }

    public void Start() => (host as RaftHost)?.Start();

    public void AvoidLeadership(bool avoids) => (host as RaftHost)?.AvoidLeadership(avoids);

    public IDisposable OnChanged(Action changed) =>
        new Subscription(host.OnLeadershipChanged(_ => changed()), host.OnStatusChanged(_ => changed()));

    public async ValueTask<EngineLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken) =>
        Translate(await host.ConfirmLeadershipAsync(cancellationToken).ConfigureAwait(false));

    public async ValueTask<CatgaError?> StepDownAsync(string? successor, CancellationToken cancellationToken)
    {
        NodeId? target = successor is null ? null : new NodeId(successor);
        Refusal? refusal = await host.TransferLeadershipAsync(target, cancellationToken).ConfigureAwait(false);
        return refusal?.Reason switch
        {
            null => null,
            RefusalReason.NotLeader => ClusterErrors.NotLeader(null),
            RefusalReason.InvalidChange when successor is null =>
                CatgaError.Unavailable("No other connected node can lead, so leadership was not handed over."),
            RefusalReason.InvalidChange =>
                CatgaError.Invalid($"{successor} is not connected or cannot lead, so it did not take over leadership."),
            _ => CatgaError.Unavailable($"Leadership was not handed over: {refusal.Reason}."),
        };
    }

    // The index of a committed entry is greater than all earlier ones, on any node and after any restart.
    public async ValueTask<FencingToken?> NextFencingTokenAsync(CancellationToken cancellationToken)
    {
        byte[] command = [(byte)CommandKind.FencingToken];

        // An application's own state must receive only the application's commands.
        ProposalOutcome outcome = state is not IBuiltInState && host is IAppendsNoOps log
            ? await log.ProposeNoOpAsync(cancellationToken).ConfigureAwait(false)
            : await host.ProposeAsync(command, cancellationToken).ConfigureAwait(false);
        return outcome is ProposalOutcome.Applied applied ? new FencingToken(applied.Index.Value) : null;
    }

    public IEnumerable<EngineLimit> FindLimits(ClusterSettingsInUse settings) =>
        settings.Ignore("Lease", "QuickTakeover", "Etcd", "KeepMembersInMemory");

    public async ValueTask<CatgaError?> ChangeMemberAsync(
        MemberChange change, string member, CancellationToken cancellationToken)
    {
        Refusal? refusal = await RequestAsync(change, member, cancellationToken).ConfigureAwait(false);
        long since = clock.GetTimestamp();

        // A majority is connected, so the rejection means that a member responded late or has just failed. Retry.
        while (refusal?.Reason == RefusalReason.WouldLoseQuorum && IsMajorityConnectedWithout(member)
            && clock.GetElapsedTime(since) < QuorumRetryTimeout)
        {
            await Task.Delay(QuorumRetryDelay, clock, cancellationToken).ConfigureAwait(false);
            refusal = await RequestAsync(change, member, cancellationToken).ConfigureAwait(false);
        }

        return refusal?.Reason switch
        {
            null => null,
            RefusalReason.NotLeader => ClusterErrors.NotLeader(null),
            RefusalReason.InvalidChange => CatgaError.Conflict(
                "The members were not changed, because the cluster would have no node left that can lead."),
            RefusalReason.WouldLoseQuorum => CatgaError.Conflict(
                "The members were not changed, because the cluster would lose its majority. "
                + DescribeMissingVoters()),
            _ => CatgaError.Unavailable($"The members were not changed: {refusal.Reason}."),
        };
    }

    public async ValueTask<CatgaError?> CatchUpAsync(CancellationToken cancellationToken) =>
        await host.AwaitReadIndexAsync(cancellationToken).ConfigureAwait(false) is { } refusal
            ? CatgaError.Unavailable($"This node could not read the latest data: {refusal.Reason}.")
            : null;

    private ValueTask<Refusal?> RequestAsync(
        MemberChange change, string member, CancellationToken cancellationToken) => change switch
        {
            MemberChange.Add => host.AddMemberAsync(new Uri(member), cancellationToken),
            MemberChange.Remove => host.RemoveMemberAsync(new NodeId(member), cancellationToken),
            _ => host.DemoteMemberAsync(new NodeId(member), cancellationToken),
        };

    private bool IsMajorityConnectedWithout(string member)
    {
        HostMember[] voters = [.. host.Status.Members.Where(each => each.IsVoter && each.Node?.Value != member)];
        return voters.Count(voter => voter.IsConnected) > voters.Length / 2;
    }

    private string DescribeMissingVoters()
    {
        ILookup<bool, string> others = host.Status.Members
            .Where(member => member.IsVoter && member.Node != host.Status.Node)
            .ToLookup(member => member.IsConnected, member => Endpoints.Format(member.Endpoint));
        return others[false].Any()
            ? $"These members are not responding: {string.Join(", ", others[false])}. Start them first, or remove them "
                + "instead."
            : $"Some of these members respond too slowly: {string.Join(", ", others[true])}. Try again later.";
    }

    private static EngineLeadership? Translate(RaftLeadership? leadership) =>
        leadership is null ? null : new EngineLeadership(leadership.Term.Value, leadership.Lost);

    private static EngineStatus Translate(RaftHostStatus source, Translation? former) => new()
    {
        NodeId = source.Node.Value,
        Endpoint = Endpoints.Format(source.Endpoint),
        Role = source.Raft?.Role switch
        {
            null or RaftRole.Follower => ClusterRole.Follower,
            RaftRole.Leader => ClusterRole.Leader,
            _ => ClusterRole.Candidate,
        },
        Term = source.Raft?.Term.Value ?? 0,
        LeaderNodeId = source.Raft?.Leader?.Node.Value,
        LeaderEndpoint = source.LeaderEndpoint is { } leader ? Endpoints.Format(leader) : null,
        Members = former is not null && ReferenceEquals(former.Source.Members, source.Members)
            ? former.Status.Members
            : [.. source.Members.Select(Translate)],
        CommitIndex = source.Raft?.CommitIndex.Value ?? 0,
        IsStateLost = source.Phase == ClusterPhase.StateLost,
        HasFailed = source.Phase == ClusterPhase.Failed,
        IsDiskHanging = source.IsDiskHanging,
        AreFilesLost = source.AreFilesLost,
        EntriesBehind = source.EntriesBehind,
        Problem = source.Problem,
        UnusedNodeFolderWarning = source.UnusedNodeFolderWarning,
    };

    private static ClusterMember Translate(HostMember member)
    {
        MemberRole role = member.IsObserver ? MemberRole.Observer
            : !member.IsVoter ? MemberRole.CatchingUp
            : member.IsStandby ? MemberRole.Standby
            : MemberRole.Voter;
        return new ClusterMember(member.Node?.Value, Endpoints.Format(member.Endpoint), role, member.IsConnected)
        {
            Metadata = member.Metadata.ContainsKey(ClusterMember.StoreFormatKey)
                ? member.Metadata.Where(pair => pair.Key != ClusterMember.StoreFormatKey).ToDictionary()
                : member.Metadata,
        };
    }

    private sealed record Translation(RaftHostStatus Source, EngineStatus Status);

    private sealed class Subscription(IDisposable first, IDisposable second) : IDisposable
    {
        public void Dispose()
        {
            first.Dispose();
            second.Dispose();
        }
    }
}
