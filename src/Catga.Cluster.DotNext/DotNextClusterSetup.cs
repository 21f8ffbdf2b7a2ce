using Catga.Startup;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.AspNetCore.Connections;

namespace Catga.Cluster.DotNext;

/// <summary>Sets up a DotNext cluster with Catga's settings, for an application that has none.</summary>
internal sealed class DotNextClusterSetup(
    RaftClusterConfiguration settings, IClusterConfigurationStorage<UriEndPoint> members,
    RuntimeWarnings? runtimeWarnings)
    : IStartupFilter
{
    private const string Path = "/cluster-consensus/raft";

    // The log holds one entry for each election. Without a snapshot, no node depends on receiving one.
    private const long EntriesPerSnapshot = 1_000_000_000;

    public required bool AppliesNodeSettings { get; init; }

    public static void Apply(RaftClusterConfiguration from, HttpClusterMemberConfiguration to, bool withNodeSettings)
    {
        to.PublicEndPoint = new Uri(from.LocalAddress, Path);
        to.LowerElectionTimeout = (int)from.ElectionTimeout.TotalMilliseconds;
        to.UpperElectionTimeout = to.LowerElectionTimeout * 2;
        to.HeartbeatThreshold = from.EffectiveHeartbeatInterval / from.ElectionTimeout;
        to.ColdStart = false;
        if (!withNodeSettings)
            return;

        foreach ((string name, string value) in from.Metadata)
            to.Metadata[name] = value;
        if (from.Standby || from.Observer)
            (to.Standby, to.Metadata[MemberDirectory.RoleKey]) = (true, nameof(MemberRole.Standby));
    }

    public static IPersistentState CreateLog(RaftClusterConfiguration settings) =>
        FolderOf(settings) is { } folder
            ? new WriteAheadLog(new() { Location = folder }, IStateMachine.CreateNoOp(EntriesPerSnapshot))
            : new ConsensusOnlyState();

    // DotNext offers its storages only as registrations, so this one comes from a separate container.
    public static IClusterConfigurationStorage<UriEndPoint> CreateMemberStorage(RaftClusterConfiguration settings)
    {
        IServiceCollection storage = new ServiceCollection();
        if (settings.KeepMembersInMemory || FolderOf(settings) is not { } folder)
            storage.UseInMemoryConfigurationStorage();
        else
            storage.UsePersistentConfigurationStorage(System.IO.Path.Combine(folder, "members"));
        return storage.BuildServiceProvider().GetRequiredService<IClusterConfigurationStorage<UriEndPoint>>();
    }

    /// <summary>Writes the configured members into an empty storage.</summary>
    public async Task AddFirstMembersAsync(CancellationToken cancellationToken)
    {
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
            runtimeWarnings?.Warn(
                WarningCode.JoinsWithoutMembers,
                "Cluster:JoinsExisting is set, but Cluster:Members lists no other node. DotNext votes only for members "
                + "that it knows, so if the leader steps down just after it has added this node, the cluster may never "
                + "elect another one. List the current members in Cluster:Members.");
        }

        foreach (Uri address in settings.JoinsExisting ? others : others.Append(self))
            known = known.Add(new UriEndPoint(address));
        await members.SaveConfigurationAsync(known, 0, cancellationToken).ConfigureAwait(false);
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.UseConsensusProtocolHandler();
        next(application);
    };

    private static Uri AddressOf(string endpoint) => new(new Uri(endpoint), Path);

    public static string? FolderOf(RaftClusterConfiguration settings) => settings.PersistentStatePath is { } path
        ? Directory.CreateDirectory(System.IO.Path.Combine(
            path, $"dotnext-{settings.LocalAddress.Authority.Replace(':', '-')}")).FullName
        : null;
}
