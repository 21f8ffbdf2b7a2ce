namespace Catga.EntityFrameworkCore;

/// <summary>The rules of transactions in which programs differ. All hold in the recommended setup.</summary>
/// <param name="NestsWithSavepoints">A command that a handler sends is rolled back alone if it fails.</param>
/// <param name="DiscardsAtSavepoint">A rollback to a savepoint discards the messages since then.</param>
/// <param name="BeginsLate">A handler that cannot reach the context holds no connection.</param>
/// <param name="DefersMark">The statement that names a transaction's process travels with the next one.</param>
/// <param name="NoticesLostTransactions">A savepoint shows whether the server has ended the transaction.</param>
/// <param name="RefusesUnsafeRepeats">A handler that has read a stream or saved elsewhere is not repeated.</param>
/// <param name="RestoresEntities">A rollback resets the handler's entities, and keeps the caller's changes.</param>
/// <param name="SkipsFailedSave">A handler can succeed without the changes whose error it has caught.</param>
/// <param name="RefusesLostChanges">Unsaved changes and ignored errors fail a handler in a transaction.</param>
/// <param name="WatchesEachHandler">Unsaved changes also fail a handler without messages or a reply.</param>
/// <param name="ComparesDataSources">Contexts with different data sources share no connection.</param>
/// <param name="SchedulerJoinsTransactions">Each call of the scheduler joins the application's transaction.</param>
/// <param name="SchedulerSavesOnlyRuns">A call of the scheduler does not save the handler's changes.</param>
/// <param name="SharesRoundTrips">Enqueues and the reads of the relay use a session that combines them.</param>
/// <param name="RescueWaitsForLease">The runs of a silent process move only after its lease has ended.</param>
/// <param name="BackgroundSixths">The sixths of the pool that background work can take; null for all.</param>
/// <param name="QuietsOwnStatements">The statements of background work are logged at the level Debug.</param>
/// <param name="NeedsOwnDatabase">Messages and runs need transactions, and the tables that this service serves.</param>
/// <param name="RefusesSharedConnection">One connection for all contexts stops the start of a service.</param>
internal sealed record DatabaseDefaults(
    bool NestsWithSavepoints, bool DiscardsAtSavepoint, bool BeginsLate, bool DefersMark, bool NoticesLostTransactions,
    bool RefusesUnsafeRepeats, bool RestoresEntities, bool SkipsFailedSave, bool RefusesLostChanges,
    bool WatchesEachHandler, bool ComparesDataSources, bool SchedulerJoinsTransactions, bool SchedulerSavesOnlyRuns,
    bool SharesRoundTrips, bool RescueWaitsForLease, int? BackgroundSixths, bool QuietsOwnStatements,
    bool NeedsOwnDatabase, bool RefusesSharedConnection);
