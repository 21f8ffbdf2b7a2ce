namespace Catga.Raft.Hosting.Runtime;

/// <summary>
/// The event loop of a node. Each iteration processes all queued events in order, and then publishes the results. All
/// decisions are made here, one iteration at a time, without waiting for the disk, the network or a subscriber. A
/// thread that adds an event runs the iteration itself if none is running. The loop's own thread handles timers and
/// everything else.
/// </summary>
internal sealed class EventLoop
{
    private readonly NodeServices _services;
    private readonly NodeMembershipCoordinator _membership;
    private readonly LeadershipLease _lease;
    private readonly StatusPublisher _statusPublisher;
    private readonly Thread _thread;
    private readonly Func<TimeSpan> _now;
    private List<Action> _work = [];
    private List<PendingProposal> _proposals = [];
    private TimeSpan _nextUpdate;
    private volatile bool _hasFailed;
    private volatile bool _isEnding;
    private ExecutionContext? _ownContext;

    public EventLoop(
        NodeServices services, NodeMembershipCoordinator membership, LeadershipLease lease,
        StatusPublisher statusPublisher)
    {
        _services = services;
        _membership = membership;
        _lease = lease;
        _statusPublisher = statusPublisher;
        _now = () => services.Now;
        _thread = new Thread(Run) { Name = "raft driver", IsBackground = true, Priority = ThreadPriority.AboveNormal };
        services.EventQueue.SetIterationHandler(
            () => ExecutionContext.Run(_ownContext!, static loop => ((EventLoop)loop!).ProcessQueue(), this));
    }

    private bool HoldsProposals => _membership.Consensus is { IsBatchingProposals: true };

    public void Start() => _thread.UnsafeStart();

    /// <summary>Ends the loop after the current iteration. All waiting requests are completed.</summary>
    /// <param name="hasFailed">Whether the loop ends because of a fatal error.</param>
    public void BeginToEnd(bool hasFailed)
    {
        // The loop can end as soon as the second field is set, so the first one must be set before.
        _hasFailed |= hasFailed;
        _isEnding = true;
        _services.EventQueue.Close();
    }

    /// <summary>Ends the loop, and returns when it has ended.</summary>
    public void End()
    {
        BeginToEnd(hasFailed: false);
        if (_thread.IsAlive && Thread.CurrentThread != _thread)
            _thread.Join();
    }

    private void Run()
    {
        // A thread that runs an iteration must not leak its execution context, such as a trace or a logging scope.
        _ownContext = ExecutionContext.Capture();
        _services.EventQueue.EndIteration(TimeSpan.Zero, holdsProposals: false);
        _services.EventQueue.WaitForIteration(_now);
        while (!_isEnding)
        {
            ProcessQueue();
            _services.EventQueue.WaitForIteration(_now);
        }

        Finish();
    }

    private void ProcessQueue()
    {
        TimeSpan due = TimeSpan.Zero;
        bool holdsProposals = false;
        try
        {
            if (!_isEnding)
            {
                RunIteration();
                (due, holdsProposals) = (NextIterationAt(), HoldsProposals);
            }
        }
#pragma warning disable CA1031 // After any exception, the node must stop and serve no more requests.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            _isEnding = true;
            _services.Fail(exception);
        }
        finally
        {
            _services.EventQueue.EndIteration(due, holdsProposals);
        }
    }

    private void RunIteration()
    {
        _services.EventQueue.Take(ref _work);
        foreach (Action work in _work)
            work();
        _work.Clear();
        if (!HoldsProposals)
            Propose();
        _membership.Consensus?.Tick();
        if (_services.Now >= _nextUpdate)
        {
            _nextUpdate = _services.Now + _services.Options.ElectionTimeout;
            _membership.Update();
        }

        _membership.Publish();
        if (_membership.Consensus is { } consensus)
            _services.Metrics.RoleMayHaveChanged(consensus.Status);
        _statusPublisher.Publish();
    }

    /// <summary>Appends all waiting proposals to the log together.</summary>
    private void Propose()
    {
        _services.EventQueue.TakeProposals(ref _proposals);
        if (_proposals.Count == 0)
            return;
        if (_membership.Consensus is { } consensus && _membership.Phase == ClusterPhase.Member)
            consensus.Propose(_proposals);
        else
            _proposals.ForEach(_membership.Refuse);
        _proposals.Clear();
    }

    /// <summary>
    /// Returns when the next iteration is due: when the consensus timer elapses, when the lease ends, when proposal
    /// batching ends, or at the next regular update.
    /// </summary>
    private TimeSpan NextIterationAt()
    {
        TimeSpan next = _nextUpdate;
        if (_membership.Consensus?.TimerAt < next)
            next = _membership.Consensus.TimerAt;
        if (_membership.Consensus?.BatchesUntil is { } until && until < next)
            next = until;
        return _lease.EndsAt < next ? _lease.EndsAt : next;
    }

    private void Finish()
    {
        _services.EventQueue.Close();
        _services.EventQueue.Take(ref _work);
        _services.EventQueue.TakeProposals(ref _proposals);
        _membership.Retire(_hasFailed);
        foreach (Action work in _work)
            work();
        RefuseAll(RefusalReason.Stopped);
        _statusPublisher.Publish();
    }

    private void RefuseAll(RefusalReason reason)
    {
        foreach (PendingProposal proposal in _proposals)
            proposal.Refuse(new Refusal(reason, Leader: null, Term.Zero));
    }
}
