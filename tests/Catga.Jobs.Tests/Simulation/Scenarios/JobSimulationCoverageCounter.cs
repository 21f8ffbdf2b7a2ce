namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>The situations that the simulation of work counts.</summary>
internal enum JobSimulationCoverageCounter
{
    /// <summary>Chains of a transactional timer that have reached their last firing.</summary>
    TransactionalChains,

    /// <summary>Chains of a timer without a transaction that have reached their last firing.</summary>
    NontransactionalChains,

    /// <summary>Transactional firings that have set their timer, and then worked for longer than its period.</summary>
    LongTransactionalFirings,

    /// <summary>Nontransactional firings that worked for longer than the period, so the next firing was due while they ran.</summary>
    LongNontransactionalFirings,

    /// <summary>Firings whose handler has started again after it had set the timer.</summary>
    RepeatedFirings,

    /// <summary>Firings that a caller has moved before they were done.</summary>
    MovedFirings,

    /// <summary>Firings that a caller has canceled before they were done.</summary>
    CanceledFirings,

    /// <summary>Moved or canceled firings whose handler had already started.</summary>
    LateChanges,

    /// <summary>Failure events after the last attempt.</summary>
    ExhaustedRuns,

    /// <summary>Failure events after a permanent error.</summary>
    PermanentErrors,

    /// <summary>Failure events after three crashes.</summary>
    CrashedRuns,

    /// <summary>Failure events whose handler has started more than once.</summary>
    RepeatedDeliveries,

    /// <summary>Manual retries that were refused because of a failure event.</summary>
    RefusedRetries,

    /// <summary>Runs that have failed again after a manual retry, and have another event.</summary>
    FurtherFailures,

    /// <summary>Runs that have succeeded after a failure event and a manual retry.</summary>
    SuccessfulRetries,

    /// <summary>Stop events of waiting or running runs.</summary>
    StoppedRuns,

    /// <summary>Stop events of failed runs.</summary>
    DiscardedRuns,

    /// <summary>Batches that have ended with a failed item.</summary>
    BatchesWithFailures,

    /// <summary>Batches that have stopped an item.</summary>
    StoppedBatches,

    /// <summary>Batches that were started more than once.</summary>
    RepeatedBatches,

    /// <summary>Histories in which a run was claimed while it was stored.</summary>
    ImmediateClaims,

    /// <summary>Histories in which a commit has passed an event with a key to the relay.</summary>
    DirectEvents,
}
