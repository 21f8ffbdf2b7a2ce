using Catga.Startup;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.AspNetCore.Connections;

namespace Catga.Cluster.DotNext;

/// <summary>Sets up a DotNext cluster with Catga's settings, for an application that has none.</summary>
internal sealed class DotNextClusterSetup(
    IOptions<RaftClusterConfiguration> cluster, IClusterConfigurationStorage<UriEndPoint> members, IPersistentState log)
    : IStartupFilter
{
    private const string Path = "/cluster-consensus/raft";

    // The log holds one entry for each election. Without a snapshot, no node depends on receiving one.
    private const long EntriesPerSnapshot = 1_000_000_000;

    // A leader steps down if a majority misses this limit even once. VoteHandler gives votes a shorter one.
    private static readonly TimeSpan MinResponseTimeout = TimeSpan.FromSeconds(2);

    public static void Apply(RaftClusterConfiguration from, HttpClusterMemberConfiguration to)
    {
        to.PublicEndPoint = new Uri(from.LocalAddress, Path);
        to.LowerElectionTimeout = (int)from.ElectionTimeout.TotalMilliseconds;
        to.UpperElectionTimeout = to.LowerElectionTimeout * 2;
        to.HeartbeatThreshold = from.EffectiveHeartbeatInterval / from.ElectionTimeout;
        to.ColdStart = false;
        to.RpcTimeout = from.ElectionTimeout > MinResponseTimeout ? from.ElectionTimeout : MinResponseTimeout;
        to.RequestTimeout = to.RpcTimeout * 2;
        foreach ((string name, string value) in from.Metadata)
            to.Metadata[name] = value;
        if (from.Standby || from.Observer)
            (to.Standby, to.Metadata[MemberDirectory.RoleKey]) = (true, nameof(MemberRole.Standby));
    }

    /// <summary>Opens the log, which applies its entries to the application's state machine, if there is one.</summary>
    public static IPersistentState CreateLog(RaftClusterConfiguration settings, IStateMachine? state)
    {
        if (DotNextFolder.Open(settings) is not { } folder)
        {
            return state is null ? new ConsensusOnlyState() : throw new InvalidOperationException(
                $"{state.GetType().Name} needs DotNext's log on disk. Set Cluster:PersistentStatePath.");
        }

        // The log continues from the last snapshot, and a container can only create services synchronously.
        (state as SimpleStateMachine)?.RestoreAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult();
        return new WriteAheadLog(new() { Location = folder }, state ?? IStateMachine.CreateNoOp(EntriesPerSnapshot));
    }

    // DotNext offers its storages only as registrations, so this one comes from a separate container.
    public static IClusterConfigurationStorage<UriEndPoint> CreateMemberStorage(RaftClusterConfiguration settings)
    {
        IServiceCollection storage = new ServiceCollection();
        if (settings.KeepMembersInMemory || DotNextFolder.Open(settings) is not { } folder)
            storage.UseInMemoryConfigurationStorage();
        else
            storage.UsePersistentConfigurationStorage(System.IO.Path.Combine(folder, "members"));
        return storage.BuildServiceProvider().GetRequiredService<IClusterConfigurationStorage<UriEndPoint>>();
    }

    /// <summary>Writes the configured members into an empty storage.</summary>
    public async Task AddFirstMembersAsync(CancellationToken cancellationToken)
    {
        RaftClusterConfiguration settings = cluster.Value;
        IClusterConfiguration<UriEndPoint> known =
            await members.LoadConfigurationAsync(cancellationToken).ConfigureAwait(false);
        if (known.Members.Count > 0)
            return;

        // A joining node becomes a member when the leader adds it. It must know the others before that, because DotNext
        // votes only for known members. Otherwise, a leader that steps down just after the change is never re-elected.
        Uri self = new(settings.LocalAddress, Path);
        Uri[] others = [.. settings.Members.Select(AddressOf).Except([self])];
        if (settings.JoinsExisting && others.Length == 0)
        {
            throw new InvalidOperationException(WarningFilter.Format(
                WarningCode.JoinsWithoutMembers,
                "Cluster:JoinsExisting is set, but Cluster:Members lists no other node. DotNext votes only for members "
                + "that it knows, so if the leader steps down just after it has added this node, the cluster may never "
                + "elect another one. List the current members in Cluster:Members."));
        }

        foreach (Uri address in settings.JoinsExisting ? others : others.Append(self))
            known = known.Add(new UriEndPoint(address));
        await members.SaveConfigurationAsync(known, 0, cancellationToken).ConfigureAwait(false);
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        if (log is ConsensusOnlyState)
            application.Use(following => context => following(InMemoryLog.Disregard(log, context)));
        application.UseConsensusProtocolHandler();
        next(application);
    };

    private static Uri AddressOf(string endpoint) => new(new Uri(endpoint), Path);
}
