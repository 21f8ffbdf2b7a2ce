namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// Checks every step of every node against the properties in Raft's figure 3, and the lease guarantee.
/// </summary>
internal sealed class InvariantChecker(SimulatedCluster world)
{
    private readonly Dictionary<Term, MemberId> _leaders = [];
    private readonly Dictionary<(LogIndex Index, Term Term), (LogEntry Entry, Term Previous)> _entries = [];
    private readonly StateMachineSafetyChecker _ledger = new(world.NewState());

    public int Leaders => _leaders.Count;

    public int Committed => _ledger.Count;

    public int Repeats => _ledger.Repeats;

    public void Stepped(SimulatedNode node, RaftRole roleBefore, Term termBefore, IReadOnlyList<RaftEffect> effects)
    {
        RaftNode core = node.ConsensusRunner;
        bool leads = core.Role == RaftRole.Leader;
        bool hasWon = leads && (roleBefore != RaftRole.Leader || termBefore != core.Term);
        if (hasWon)
            Elected(node);
        else if (leads)
            Trusted(node);

        foreach (RaftEffect effect in effects)
        {
            switch (effect)
            {
                case RaftEffect.TruncateSuffix or RaftEffect.InstallSnapshot when leads && !hasWon:
                    throw Broken("Leader append-only", $"{node.Self} cuts its log");
                case RaftEffect.BecameLeader won:
                    Announced(node, won.Term);
                    break;
                case RaftEffect.PersistEntries write:
                    Written(node, write.Entries);
                    break;
                case RaftEffect.Apply apply:
                    _ledger.Committed(node.Self, apply.Entries, core.Term);
                    break;
                case RaftEffect.InstallSnapshot install:
                    Installed(node, install.Point);
                    break;
            }
        }
    }

    /// <summary>Called with the result of each applied entry.</summary>
    public void Applied(SimulatedNode node, LogEntry entry, AppliedCommandResult answer) =>
        _ledger.Applied(node.Self, entry, answer);

    /// <summary>Checks that no rejected operation has taken effect.</summary>
    public void CheckRefused(IEnumerable<ClientOperation> history)
    {
        foreach (ClientOperation operation in history)
        {
            if (operation.IsVoid && _ledger.HasCounted(operation.Id))
                throw Broken("Refused is refused", $"{operation.Id} was refused, and counted");
        }
    }

    /// <summary>Checks that a lease that is valid by its holder's clock is the only valid one.</summary>
    private void Trusted(SimulatedNode leader)
    {
        if (!leader.TrustsItsLease)
            return;

        foreach (SimulatedNode other in world.Nodes)
        {
            if (other != leader && other.TrustsItsLease)
                throw Broken("Lease", $"{leader.Self} and {other.Self} trust their leases at the same time");
        }
    }

    /// <summary>Checks that no other node announces leadership while a lease is valid.</summary>
    private void Announced(SimulatedNode leader, Term term)
    {
        if (world.MustNotLead(leader.Self.Node))
            throw Broken("Standby", $"{leader.Self} leads term {term}");

        foreach (SimulatedNode other in world.Nodes)
        {
            if (other != leader && other.TrustsItsLease)
                throw Broken("Lease", $"{leader.Self} leads term {term} while {other.Self} still trusts its lease");
        }
    }

    private void Elected(SimulatedNode leader)
    {
        Term term = leader.ConsensusRunner.Term;
        if (_leaders.TryGetValue(term, out MemberId other) && other != leader.Self)
            throw Broken("Election safety", $"{other} and {leader.Self} both lead term {term}");

        _leaders[term] = leader.Self;
        if (_ledger.MissingIn(leader.ConsensusRunner.Log, term) is { } missing)
            throw Broken("Leader completeness", $"{leader.Self} leads term {term} without the committed {missing}");
    }

    private void Written(SimulatedNode node, IReadOnlyList<LogEntry> entries)
    {
        Term previous = node.ConsensusRunner.Log.TermAt(entries[0].Index.Previous) ?? Term.Zero;
        foreach (LogEntry entry in entries)
        {
            // Two logs that agree on index and term agree on the entry and on the one before; by induction, on all
            // before.
            if (!_entries.TryAdd((entry.Index, entry.Term), (entry, previous)))
            {
                (LogEntry known, Term knownPrevious) = _entries[(entry.Index, entry.Term)];
                if (!StateMachineSafetyChecker.AreSame(known, entry) || knownPrevious != previous)
                    throw Broken("Log matching", $"{node.Self} holds another {entry}");
            }

            previous = entry.Term;
        }
    }

    private void Installed(SimulatedNode node, SnapshotPoint point)
    {
        if (point.Index <= node.Applied)
            throw Broken("State machine safety", $"{node.Self} goes back from {node.Applied} to {point.Index}");
        if (_ledger.TermAt(point.Index) != point.Term)
            throw Broken("State machine safety", $"{node.Self} installs what was never committed");
    }

    private static InvariantViolationException Broken(string promise, string how) => new($"{promise}: {how}");
}
