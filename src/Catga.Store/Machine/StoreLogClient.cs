using Catga.Background;
using Catga.Cluster;
using Catga.Execution;
using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Format;
using Catga.Store.State;
using Catga.Store.Transactions;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Store.Machine;

/// <summary>Writes commands to the log and makes sure that reads are up to date.</summary>
internal sealed class StoreLogClient(
    IRaftHost host,
    StoreStateMachine machine,
    ClusterTime time,
    TimeProvider clock,
    IOptions<StoreOptions> options,
    IOptions<RaftClusterConfiguration> cluster,
    ILogger<StoreLogClient>? logger = null)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(25);
    private readonly LeaderClock _clock = new(time, clock, logger ?? NullLogger<StoreLogClient>.Instance);

    internal StoreStateMachine Machine => machine;

    internal StoreState State => machine.State;

    internal RaftHostStatus Status => host.Status;

    /// <summary>The leader's time, in ticks. On other nodes it is an estimate, so use it only for reading.</summary>
    internal long Time => host.Leadership is { } leadership
        ? _clock.GetTime(leadership.Term.Value, State.Counters)
        : Math.Max(State.Counters.Time, time.Find()?.UtcTicks ?? 0);

    /// <summary>Returns the reason why this node cannot write to the log; null if it is the leader.</summary>
    internal CatgaError? FindRefusal() => host.Leadership is null ? CreateLeaderError() : null;

    /// <summary>
    /// Writes a command to the log and waits until this node has applied it. If the wait is canceled when the command
    /// is already in the log, the result is an unknown outcome and not an exception.
    /// </summary>
    /// <typeparam name="TAnswer">The type of the result of <see cref="StoreCommand.Apply"/>.</typeparam>
    internal ValueTask<CatgaResult<TAnswer>> ProposeAsync<TAnswer>(
        StoreCommand command, CancellationToken cancellationToken) =>
        ProposeAsync<TAnswer>(command, running: null, cancellationToken);

    /// <summary>
    /// Proposes the transaction of a running command. If this node stops leading before the entry is committed, this
    /// method waits for the next leader's decision, for as long as the command's sender waits.
    /// </summary>
    internal async ValueTask<CatgaResult<TAnswer>> ProposeAsync<TAnswer>(
        StoreCommand command, RunningCommand? running, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (host.Leadership is not { } leadership)
            return CreateLeaderError();
        if (command.Kind == StoreCommandKind.NestedCommit && StoreFormat.HasOlderMember(Status))
            return CatgaError.Unavailable("A member must be updated to read this transaction. Nothing was written.");

        ByteWriter writer = new();
        long term = leadership.Term.Value;
        new EntryHead(command.Kind, term, _clock.GetTime(term, State.Counters)).Write(writer);
        command.Write(writer);
        if (command is CommitCommand && writer.Length > options.Value.MaxTransactionBytes)
        {
            return StoreErrors.TooLarge(
                "The transaction", writer.Length, options.Value.MaxTransactionBytes,
                nameof(StoreOptions.MaxTransactionBytes));
        }

        ProposalOutcome outcome = await host.ProposeAsync(writer.ToArray(), cancellationToken).ConfigureAwait(false);
        if (running is not null && outcome is ProposalOutcome.Unknown { Decision: { } decision })
            outcome = await AwaitDecisionAsync(decision, running.SenderLeft).ConfigureAwait(false);
        return outcome switch
        {
            ProposalOutcome.Applied { Result: CatgaError error } => error,
            ProposalOutcome.Applied { Result: TAnswer answer } => CatgaResult.Success(answer),
            ProposalOutcome.Refused refused => CreateError(refused.Refusal),
            _ => StoreErrors.OutcomeUnknown(),
        };
    }

    /// <summary>Waits until the data of this node is as new as the caller needs.</summary>
    /// <returns>Null if the caller can read; otherwise the reason why this is not certain.</returns>
    internal async ValueTask<CatgaError?> ConfirmReadAsync(
        ReadConsistency consistency, CancellationToken cancellationToken)
    {
        if (consistency == ReadConsistency.Local || (consistency == ReadConsistency.Lease && HoldsLease()))
            return null;
        return await host.AwaitReadIndexAsync(cancellationToken).ConfigureAwait(false) is { } refusal
            ? CreateError(refusal)
            : null;
    }

    /// <summary>
    /// Does the same as <see cref="ConfirmReadAsync"/>, but waits for the next leader if there is none. Every node can
    /// serve a read, so there is no need to send the caller to another node.
    /// </summary>
    internal async ValueTask<CatgaError?> WaitForReadAsync(
        ReadConsistency consistency, CancellationToken cancellationToken)
    {
        long start = clock.GetTimestamp();
        while (true)
        {
            CatgaError? error = await ConfirmReadAsync(consistency, cancellationToken).ConfigureAwait(false);
            if (error?.Code is not (ClusterErrorCodes.NotLeader or ClusterErrorCodes.NoLeader))
                return error;
            if (clock.GetElapsedTime(start) >= cluster.Value.Forwarding.Timeout)
                return ClusterErrors.NoLeader(
                    "No leader confirmed before the timeout that this node's data is current.");
            await Task.Delay(RetryInterval, clock.Real(), cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<ProposalOutcome> AwaitDecisionAsync(
        Task<ProposalOutcome> decision, CancellationToken cancellationToken)
    {
        await ((Task)decision).WaitAsync(cluster.Value.Forwarding.Timeout, clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return decision.IsCompleted ? await decision.ConfigureAwait(false) : new ProposalOutcome.Unknown();
    }

    // A node that has just started is still forming or joining its cluster, and will have a leader soon.
    private CatgaError CreateError(Refusal refusal) =>
        refusal.Reason is RefusalReason.NotLeader or RefusalReason.HandingOver
        || (refusal.Reason == RefusalReason.NoCluster && host.Status.Phase != ClusterPhase.Removed)
            ? CreateLeaderError()
            : StoreErrors.Refused(refusal);

    // If the error reports another leader, the caller sends the command there. If this node still seems to lead,
    // but cannot write, the next leader is not known yet.
    private CatgaError CreateLeaderError()
    {
        RaftHostStatus status = host.Status;
        return status.Phase == ClusterPhase.StateLost ? ClusterErrors.StateLost()
            : status.LeaderEndpoint is null ? ClusterErrors.NoLeader()
            : status.LeaderEndpoint == status.Endpoint ? ClusterErrors.NoLeader("Leadership has just changed.")
            : ClusterErrors.NotLeader(Endpoints.Format(status.LeaderEndpoint));
    }

    // A node reports itself as the leader only after an entry of its term was committed, so its commit index includes
    // everything that earlier leaders have acknowledged. The lease must be read last: if it had ended earlier, another
    // leader could have committed something in the meantime.
    private bool HoldsLease()
    {
        RaftHostStatus status = host.Status;
        return status.Raft is { } raft
            && raft.Leader == raft.Self
            && status.AppliedIndex >= raft.CommitIndex
            && host.Leadership?.Term == raft.Term;
    }
}
