namespace Catga.Jobs;

/// <summary>The rules of runs and jobs in which programs differ. All hold in the recommended setup.</summary>
/// <param name="QueuesAllRuns">Jobs and delayed commands go through the queues, like enqueued commands.</param>
/// <param name="EachProcessPlans">A process plans its own jobs if the scheduler does not know them.</param>
/// <param name="LeaderTakesLease">The leader also takes the scheduler's lease, which other processes use.</param>
/// <param name="TreatsRunsAlike">A run in no queue has the attempts, final errors and ids of the others.</param>
/// <param name="HasJitter">The backoff has jitter.</param>
/// <param name="KeepsSingleAttempt">An interrupted only attempt without a transaction is not repeated.</param>
/// <param name="RefusesLateSuccesses">A handler that succeeds after its time limit is rolled back.</param>
/// <param name="RefusesRenamedMembers">A stored command fails if it has lost a member and has a new one.</param>
/// <param name="RefusesStoppingIds">The id of a run that is being stopped gets a conflict.</param>
/// <param name="ExpectsReusedIds">The id of a cancelled run is used again without a warning.</param>
/// <param name="NamesUnsavedChanges">The log warns of an enqueue beside changes that are not saved yet.</param>
/// <param name="ProtectsDeclaredJobs">A job that another running process declares cannot be replaced.</param>
/// <param name="StopsWithHost">At a shutdown, handlers get two thirds of the host's time.</param>
/// <param name="IdleReplicaTakesNoRuns">A replica whose limits are all 0 does not serve renamed queues.</param>
/// <param name="RecordsHandlers">The store knows the handlers of all processes.</param>
/// <param name="KeepsRecordsOfHandlers">Only an operator removes the record of a handler that has gone.</param>
/// <param name="NeedsRecordsOfHandlers">A message of a broker fails while these records cannot be read.</param>
/// <param name="ChecksMarkedEvents">A wrong <c>[Background]</c> on an event handler fails startup.</param>
/// <param name="IsolatesPoisonEvents">An event during which a relay has ended becomes a run for each handler.</param>
internal sealed record JobDefaults(
    bool QueuesAllRuns, bool EachProcessPlans, bool LeaderTakesLease, bool TreatsRunsAlike, bool HasJitter,
    bool KeepsSingleAttempt, bool RefusesLateSuccesses, bool RefusesRenamedMembers, bool RefusesStoppingIds,
    bool ExpectsReusedIds, bool NamesUnsavedChanges, bool ProtectsDeclaredJobs, bool StopsWithHost,
    bool IdleReplicaTakesNoRuns, bool RecordsHandlers, bool KeepsRecordsOfHandlers, bool NeedsRecordsOfHandlers,
    bool ChecksMarkedEvents, bool IsolatesPoisonEvents);
