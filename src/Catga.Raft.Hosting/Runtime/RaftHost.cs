using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Transport;
using Catga.Raft.Invariants;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>A running node. All members are thread-safe.</summary>
internal sealed class RaftHost : IRaftHost, IAppendsNoOps, IHostedLifecycleService, ITransportEvents, IAsyncDisposable
{
    private readonly RaftHostOptions _options;
    private readonly IRaftTransport _transport;
    private readonly TimeProvider _clock;
    private readonly IReplicatedState _state;
    private readonly Func<IRaftStorage> _openStorage;
    private readonly IHostApplicationLifetime? _lifetime;
    private readonly Task? _requestsEnded;
    private readonly Lazy<Task> _startTask;
    private readonly Lazy<Task> _stop;
    private readonly Lazy<Task> _end;
    private readonly ILogger _logger;
    private readonly SubscriberNotifier<RaftLeadership?> _leadershipSubscribers;
    private readonly SubscriberNotifier<RaftHostStatus> _statusSubscribers;
    private readonly Action _proposalEnded;
    private RunningNode? _runningNode;
    private int _pendingCount;
    private Exception? _failure;

    public RaftHost(
        IOptions<RaftHostOptions> options,
        IReplicatedState state,
        Func<IRaftStorage> openStorage,
        IRaftTransport transport,
        TimeProvider clock,
        ILogger<RaftHost> logger,
        IHostApplicationLifetime? lifetime = null,
        Task? requestsEnded = null)
    {
        _options = options.Value;
        _state = state;
        _openStorage = openStorage;
        _transport = transport;
        _clock = clock;
        _logger = logger;
        _lifetime = lifetime;
        _requestsEnded = requestsEnded;
        (_startTask, _stop, _end) = (new(OpenAsync), new(HandOverAndEndAsync), new(EndAsync));
        _leadershipSubscribers = new SubscriberNotifier<RaftLeadership?>(keepsAll: true, logger);
        _statusSubscribers = new SubscriberNotifier<RaftHostStatus>(keepsAll: false, logger);
        _proposalEnded = () => Interlocked.Decrement(ref _pendingCount);
    }

    public RaftHostStatus Status => _runningNode?.StatusPublisher.Current ?? StatusPublisher.InitialStatus(_options);

    public RaftLeadership? Leadership => _runningNode?.Lease.Current;

    private RunningNode Running =>
        _runningNode ?? throw new InvalidOperationException("The node has not been started yet.");

    public IDisposable OnLeadershipChanged(Action<RaftLeadership?> changed) => _leadershipSubscribers.Add(changed);

    public IDisposable OnStatusChanged(Action<RaftHostStatus> changed) => _statusSubscribers.Add(changed);

    public ValueTask<ProposalOutcome> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
        ProposeAsync(command, isNoOp: false, cancellationToken);

    public ValueTask<ProposalOutcome> ProposeNoOpAsync(CancellationToken cancellationToken) =>
        ProposeAsync(default, isNoOp: true, cancellationToken);

    private ValueTask<ProposalOutcome> ProposeAsync(
        ReadOnlyMemory<byte> command, bool isNoOp, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<ProposalOutcome>(cancellationToken);
        if (command.Length > _options.MaxCommandBytes)
            return new(new ProposalOutcome.Refused(RefusalNow(RefusalReason.TooLarge)));
        if (Interlocked.Increment(ref _pendingCount) > _options.MaxPendingProposals)
        {
            Interlocked.Decrement(ref _pendingCount);
            return new(new ProposalOutcome.Refused(RefusalNow(RefusalReason.Busy)));
        }

        PendingProposal proposal = new(command, _proposalEnded) { IsNoOp = isNoOp };
        if (_runningNode?.Services.EventQueue.Perform(proposal) != true)
            proposal.Refuse(RefusalNow(RefusalReason.Stopped));
        return cancellationToken.CanBeCanceled
            ? AwaitAsync(proposal, cancellationToken)
            : new ValueTask<ProposalOutcome>(proposal.Outcome);
    }

    public ValueTask<Refusal?> AwaitReadIndexAsync(CancellationToken cancellationToken) =>
        RunAsync(RefusalReason.NotLeader, (membership, read) => membership.Consensus!.Read(read), cancellationToken);

    public async ValueTask<RaftLeadership?> ConfirmLeadershipAsync(CancellationToken cancellationToken)
    {
        if (Status.Raft is not { Role: RaftRole.Leader, Term: Term term })
            return null;

        Refusal? refusal = await AwaitReadIndexAsync(cancellationToken).ConfigureAwait(false);
        return refusal is null && Leadership is { } leadership && leadership.Term == term ? leadership : null;
    }

    public ValueTask<Refusal?> TransferLeadershipAsync(NodeId? target, CancellationToken cancellationToken) =>
        RunAsync(
            RefusalReason.NotLeader,
            (membership, transfer) =>
                membership.Consensus!.Transfer(transfer, target, membership.KnownPeers.PossibleLeaders),
            cancellationToken);

    public void AvoidLeadership(bool avoids) => Post(membership => membership.Consensus?.AvoidLeadership(avoids));

    public ValueTask<Refusal?> AddMemberAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        return ChangeMembersAsync(
            new RequestedMembershipChange.Add(EndpointName.Normalise(endpoint)), cancellationToken);
    }

    public ValueTask<Refusal?> DemoteMemberAsync(NodeId node, CancellationToken cancellationToken) =>
        ChangeMembersAsync(new RequestedMembershipChange.Demote(node), cancellationToken);

    public ValueTask<Refusal?> RemoveMemberAsync(NodeId node, CancellationToken cancellationToken) =>
        ChangeMembersAsync(new RequestedMembershipChange.Remove(node), cancellationToken);

    public ValueTask<Refusal?> ReformAsync(CancellationToken cancellationToken) =>
        RunAsync(RefusalReason.StateLost, (membership, request) => membership.Reform(request), cancellationToken);

    /// <summary>Opens the stored state, and starts the node unless it runs. Does not wait for a cluster.</summary>
    public void Start() => _ = _startTask.Value;

    public Task StartAsync(CancellationToken cancellationToken) => _startTask.Value;

    /// <summary>
    /// Called before the server stops. The node continues until all requests have been handled, and must end before the
    /// server does, because the server also waits for the connections between nodes.
    /// </summary>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_requestsEnded is not null)
            _ = StopAfterAsync(_requestsEnded);
        return Task.CompletedTask;
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Hands over leadership, and stops the node. Throws an exception if the node had failed.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.Value.ConfigureAwait(false);
        if (_failure is { } failure)
        {
            throw new InvalidOperationException(
                $"The node {Status.Node} has stopped because of a fatal error: {failure.Message}", failure);
        }
    }

    public async ValueTask DisposeAsync() => await _end.Value.ConfigureAwait(false);

    PeerHello ITransportEvents.DescribeSelf() => Running.Membership.Self;

    string? ITransportEvents.CheckPeer(PeerHello peer)
    {
        string? reason = PeerCompatibilityCheck.Of(Running.Membership.Self, peer)
            ?? Running.KnownIncarnations.Admit(peer);
        if (reason is null)
            return null;

        HostLog.PeerRefused(_logger, peer.Endpoint, reason);
        Post(_ => Running.StatusPublisher.RecordRejection(peer, reason));
        return reason;
    }

    void ITransportEvents.PeerConnected(PeerHello peer) => Post(membership =>
    {
        membership.OnPeerConnected(peer);
        membership.Update();
    });

    void ITransportEvents.PeerDisconnected(MemberId peer) =>
        Post(membership => membership.KnownPeers.OnPeerDisconnected(peer));

    // Runs on the thread of the connection if possible, so that consensus messages do not have to wake another thread.
    void ITransportEvents.MessageReceived(MemberId from, RaftMessage message)
    {
        RunningNode running = Running;
        running.Services.EventQueue.Perform(() =>
        {
            running.Services.Metrics.RecordReceived(from, message);
            running.Membership.OnMessage(from, message);
        });
    }

    void ITransportEvents.MessageReceived(MemberId from, FormationMessage message) => Post(membership =>
    {
        membership.OnMessage(from, message);
        membership.Update();
    });

    private static async ValueTask<ProposalOutcome> AwaitAsync(
        PendingProposal proposal, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            static (waiting, token) => ((PendingProposal)waiting!).StopWaiting(token), proposal);
        return await proposal.Outcome.ConfigureAwait(false);
    }

    private ValueTask<Refusal?> ChangeMembersAsync(
        RequestedMembershipChange request, CancellationToken cancellationToken) =>
        RunAsync(
            RefusalReason.NotLeader, (membership, change) => membership.Change(request, change), cancellationToken);

    private async ValueTask<Refusal?> RunAsync(
        RefusalReason whenUnknown, Action<NodeMembershipCoordinator, PendingOperation> ask,
        CancellationToken cancellationToken)
    {
        PendingOperation operation = new(whenUnknown);
        bool isTaken = _runningNode is { } running && running.Services.EventQueue.Post(() =>
        {
            if (running.Membership.Phase != ClusterPhase.Member && whenUnknown != RefusalReason.StateLost)
                running.Membership.Refuse(operation);
            else
                ask(running.Membership, operation);
        });
        if (!isTaken)
            operation.Refuse(RefusalNow(RefusalReason.Stopped));
        return await operation.Answer.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private Refusal RefusalNow(RefusalReason reason)
    {
        RaftStatus? raft = _runningNode?.StatusPublisher.Current.Raft;
        return new Refusal(reason, raft?.Leader?.Node, raft?.Term ?? Term.Zero);
    }

    private void Post(Action<NodeMembershipCoordinator> work)
    {
        RunningNode running = Running;
        running.Services.EventQueue.Post(() => work(running.Membership));
    }

    private Task OpenAsync()
    {
        _runningNode = RunningNode.Open(
            _options, _state, _openStorage(), _transport, _clock, _logger, Fail, _leadershipSubscribers,
            _statusSubscribers);
        _runningNode.Loop.Start();
        _transport.Start(this);
        return Task.CompletedTask;
    }

    private async Task StopAfterAsync(Task requestsEnded)
    {
        await requestsEnded.ConfigureAwait(false);
        await _stop.Value.ConfigureAwait(false);
    }

    private async Task HandOverAndEndAsync()
    {
        if (!_end.IsValueCreated && Status.Raft is { Role: RaftRole.Leader, Configuration.Voters.Count: > 1 })
            await HandOverAsync().ConfigureAwait(false);
        await _end.Value.ConfigureAwait(false);
    }

    /// <summary>Hands over leadership first, so that the cluster does not wait for an election timeout.</summary>
    private async Task HandOverAsync()
    {
        using CancellationTokenSource timeout = new(2 * _options.ElectionTimeout, _clock);
        try
        {
            await TransferLeadershipAsync(target: null, timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The node stops anyway. The other nodes will elect a leader.
        }
    }

    private async Task EndAsync()
    {
        if (_runningNode is not { } running)
            return;

        await _transport.DisposeAsync().ConfigureAwait(false);
        running.End();
    }

    private void Fail(Exception exception)
    {
        if (_runningNode?.TryFail() != true)
            return;

        _failure = exception;
        if (exception is ReplacedEntriesException && _options.PersistentStatePath is { } path)
        {
            string folder = FolderName.PathIn(path, RunningNode.NameOf(_options));
            HostLog.EntriesReplaced(_logger, exception, folder);
        }
        else
        {
            HostLog.Failed(_logger, exception, exception.Message);
        }

        if (_lifetime is null)
            return;

        // Many applications catch exceptions of their host and then end normally. This exit code shows the failure.
        Environment.ExitCode = 1;
        _lifetime.StopApplication();
    }
}
