namespace Catga.Jobs.Tests.Simulation.Owners;

/// <summary>The situations that the simulation of owners counts.</summary>
internal enum KeyOwnerCoverageCounter
{
    /// <summary>Sends that have succeeded.</summary>
    Successes,

    /// <summary>Sends whose error says that nothing was done.</summary>
    Refusals,

    /// <summary>Sends whose outcome is unknown.</summary>
    UnknownOutcomes,

    /// <summary>Commits that a fence has refused.</summary>
    RefusedCommits,

    /// <summary>Repeated commands that have found the reply of an earlier commit.</summary>
    RecordedReplies,

    /// <summary>Resent commands without a transaction whose handler has run again.</summary>
    RepeatedPings,

    /// <summary>Attempts to recover the lost response to a command that has no transaction.</summary>
    QuestionsToWitnesses,

    /// <summary>Messages that have arrived twice.</summary>
    Duplicates,

    /// <summary>Keyed tasks that have moved to another node.</summary>
    Moves,

    /// <summary>Keyed tasks that have loaded their state.</summary>
    Loads,

    /// <summary>Claims that were granted while an earlier connection of the device was open.</summary>
    Takeovers,

    /// <summary>Enqueued commands and firings of timers that have succeeded.</summary>
    SucceededRuns,

    /// <summary>Runs that have used all their attempts.</summary>
    FailedRuns,

    /// <summary>Runs that were taken from a worker without a heartbeat.</summary>
    RescuedRuns,

    /// <summary>Firings that have succeeded after an earlier firing of their timer, with the same command.</summary>
    RepeatedFirings,

    /// <summary>Attempts of a run whose transaction was already committed.</summary>
    AttemptsAfterCommit,

    /// <summary>Attempts that have reached another owner than the first attempt of their run.</summary>
    AttemptsOnNextOwner,

    /// <summary>Attempts of a run whose key had no owner.</summary>
    AttemptsWithoutOwner,
}
