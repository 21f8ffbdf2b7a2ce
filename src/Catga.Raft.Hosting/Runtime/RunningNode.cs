using System.Security.Cryptography;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>The threads and services of a node from startup to shutdown.</summary>
internal sealed class RunningNode
{
    private readonly CancellationTokenSource _stopSource;
    private int _hasFailed;

    private RunningNode(
        NodeServices services, CancellationTokenSource ending, PeerHello self, StoredIdentity identity,
        SubscriberNotifier<RaftLeadership?> leaderships, SubscriberNotifier<RaftHostStatus> notifier)
    {
        Services = services;
        _stopSource = ending;
        Lease = new LeadershipLease(() => services.Now, leaderships, services.Logger);
        Membership = new NodeMembershipCoordinator(services, Lease, KnownIncarnations, identity, self);
        StatusPublisher = new StatusPublisher(
            services, Membership, UnusedNodeFolders.Find(services.Options.PersistentStatePath, identity), notifier);
        Loop = new EventLoop(services, Membership, Lease, StatusPublisher);
    }

    public NodeServices Services { get; }

    public KnownIncarnations KnownIncarnations { get; } = new();

    public LeadershipLease Lease { get; }

    public NodeMembershipCoordinator Membership { get; }

    public StatusPublisher StatusPublisher { get; }

    public EventLoop Loop { get; }

    /// <summary>Returns the name of the node. Default: host and port.</summary>
    public static NodeId NameOf(RaftHostOptions options) =>
        options.NodeId is { } name ? new NodeId(name) : EndpointName.DefaultNode(options.LocalEndpoint!);

    /// <summary>Returns the members that form a new cluster. This node is always one of them.</summary>
    public static IReadOnlyList<Uri> BootstrapOf(RaftHostOptions options) =>
        EndpointName.Sort([options.LocalEndpoint!, .. options.Members]);

    /// <summary>Opens the storage, and creates the node.</summary>
    public static RunningNode Open(
        RaftHostOptions options,
        IReplicatedState state,
        IRaftStorage storage,
        IRaftTransport transport,
        TimeProvider clock,
        ILogger logger,
        Action<Exception> fail,
        SubscriberNotifier<RaftLeadership?> leaderships,
        SubscriberNotifier<RaftHostStatus> notifier)
    {
        try
        {
            bool formsAlone = storage.Identity?.Founding is null && BootstrapOf(options).Count == 1
                && !options.JoinsExisting && !options.IsObserver;
            if (formsAlone && UnusedNodeFolders.RefuseNewCluster(options) is { } refusal)
                throw refusal;

            StoredIdentity identity = IdentityIn(storage, options, clock);
            LoadedState? loaded = identity.Founding is null
                ? null
                : LoadedState.From(storage, identity, options.SupportedFeatureLevel);
            CancellationTokenSource ending = new();
            NodeServices services = new()
            {
                Options = options,
                Clock = clock,
                Storage = storage,
                Transport = transport,
                State = state,
                Disk = new SerialThread("raft disk", fail, clock),
                ApplyThread = new SerialThread("raft applier", fail, clock),
                Snapshots = new SerialThread("raft snapshot", fail, clock),
                StopToken = ending.Token,
                EventQueue = new EventQueue(),
                Logger = logger,
                Metrics = new NodeMetrics(NameOf(options), options.HeartbeatInterval, clock),
                Fail = fail,
            };
            PeerHello self = CreateHello(options, identity, loaded);
            HostLog.Started(logger, self.Self, self.Endpoint, self.Bootstrap.Count);
            if (!self.JoinsExisting && self.Bootstrap.Count % 2 == 0 && options.WarnsOfEvenCount)
                HostLog.EvenNumber(logger, self.Bootstrap.Count);
            RunningNode node = new(services, ending, self, identity, leaderships, notifier);
            services.EventQueue.Post(() => node.Membership.Begin(loaded));
            return node;
        }
        catch
        {
            storage.Dispose(); // This releases the lock, so that the next attempt can take it.
            throw;
        }
    }

    /// <summary>Stops the node after a fatal error. Returns false if it had already failed.</summary>
    public bool TryFail()
    {
        if (Interlocked.Exchange(ref _hasFailed, 1) != 0)
            return false;

        Lease.Close();
        Membership.Stop();
        Services.Disk.Abandon();
        Loop.BeginToEnd(hasFailed: true);
        return true;
    }

    /// <summary>Ends all threads in order, and closes the storage.</summary>
    public void End()
    {
        Loop.End();
        _stopSource.Cancel();
        Services.Snapshots.End();
        Services.Disk.End();
        Services.ApplyThread.End();
        Services.Storage.Dispose();
        Services.Metrics.Dispose();
    }

    private static StoredIdentity IdentityIn(IRaftStorage storage, RaftHostOptions options, TimeProvider clock)
    {
        NodeId name = NameOf(options);
        if (storage.Identity is { } identity)
        {
            return identity.Self.Node == name
                ? identity
                : throw new InvalidOperationException(
                    $"The stored state belongs to the node {identity.Self.Node}, but this node is {name}. Give each "
                    + "node its own folder, or start it with the name in its stored state.");
        }

        Incarnation incarnation = new(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));
        long bornAt = clock.GetUtcNow().ToUnixTimeMilliseconds() * 1000;
        StoredIdentity created = new(new MemberId(name, incarnation), bornAt, Founding: null);
        storage.SaveIdentity(created);
        return created;
    }

    private static PeerHello CreateHello(RaftHostOptions options, StoredIdentity identity, LoadedState? loaded) => new()
    {
        Self = identity.Self,
        Endpoint = EndpointName.Normalise(options.LocalEndpoint!),
        Bootstrap = BootstrapOf(options),
        Founding = loaded?.WasMember(identity.Self) == true ? identity.Founding : null,
        JoinsExisting = options.JoinsExisting || options.IsObserver,
        AsksToJoin = options.JoinsExisting || options.IsObserver,
        IsStandby = options.IsStandby,
        IsObserver = options.IsObserver,
        Metadata = new Dictionary<string, string>(options.Metadata),
        BornAt = identity.BornAt,
        SupportedFeatureLevel = options.SupportedFeatureLevel,
        CommittedFeatureLevel = loaded?.Durable.Snapshot.Configuration.FeatureLevel ?? 0,
    };
}
