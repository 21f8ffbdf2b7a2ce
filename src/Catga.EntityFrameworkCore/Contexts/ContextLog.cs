using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Event ids 4800 to 4899.</summary>
internal static partial class ContextLog
{
    [LoggerMessage(EventId = 4800,
        Message = "{Request} has succeeded, but nobody has saved the changes in {Context}, so they are lost. Put "
            + "[Transactional] on the handler, or call SaveChangesAsync. A query should change nothing")]
    internal static partial void CommandLeftChanges(ILogger logger, LogLevel level, string request, string context);

    [LoggerMessage(EventId = 4801,
        Message = "The handlers of {Event} have not saved their changes in {Context}, so these are lost. Call "
            + "SaveChangesAsync, or send a command")]
    internal static partial void EventLeftChanges(ILogger logger, LogLevel level, string @event, string context);

    [LoggerMessage(EventId = 4802, Level = LogLevel.Warning,
        Message = "The handler of {Request} saves {Context} outside of its transaction, so these changes stay if it "
            + "fails. A context takes part if it comes from the handler's scope and not from a factory, has the same "
            + "connection string and interceptors, and Catga:Database:SharesTransaction is true. If other interceptors "
            + "limit no privileges, set Catga:Database:SharesDespiteInterceptors to true")]
    internal static partial void SavesOutside(ILogger logger, string request, string context);

    [LoggerMessage(EventId = 4803, Level = LogLevel.Warning,
        Message = "The handler of {Request} has succeeded, but has left unsaved changes in {Context}. They are lost "
            + "unless its sender saves them. If that is meant, set Catga:Database:RefusesUnsavedChanges to false; "
            + "true lets such a handler fail")]
    internal static partial void MayLoseChanges(ILogger logger, string request, string context);

    [LoggerMessage(EventId = 4804, Level = LogLevel.Warning,
        Message = "The handler of {Request} has ignored an error of PostgreSQL, which has rolled its transaction back. "
            + "If it had written something without Entity Framework, that is lost. Use ON CONFLICT or a savepoint, or "
            + "set Catga:Database:RefusesUnsavedChanges to true to let such a handler fail")]
    internal static partial void IgnoredError(ILogger logger, string request);

    [LoggerMessage(EventId = 4805, Level = LogLevel.Warning,
        Message = "The handler of {Request} has rolled back to a savepoint, but the events that it has enqueued since "
            + "then are still published. With Catga:Defaults = 2, they are discarded")]
    internal static partial void KeepsMessages(ILogger logger, string request);

    [LoggerMessage(EventId = 4806, Level = LogLevel.Warning,
        Message = "The caller of {Request} tracks a {Entity}, whose JSON columns, optional complex values and loaded "
            + "collections cannot be reloaded, so the handler may see old values there, and overwrite newer ones. Let "
            + "the caller read it with AsNoTracking()")]
    internal static partial void StaysStale(ILogger logger, string request, string entity);

    [LoggerMessage(EventId = 4807, Level = LogLevel.Warning, Message = "{Problem}")]
    internal static partial void ChangedDetached(ILogger logger, string problem);

    [LoggerMessage(EventId = 4808, Level = LogLevel.Warning,
        Message = "The handler of {Request} has left changes of a {Entity} after a save that failed or did not accept "
            + "them, so Catga saves them again. Detach the entity after the error, or call AcceptAllChanges")]
    internal static partial void SavesAgain(ILogger logger, string request, string entity);

    [LoggerMessage(EventId = 4809, Level = LogLevel.Warning,
        Message = "A TransactionScope around {Request} was rolled back. The command keeps a connection open in it, so "
            + "a second connection needs a distributed transaction, and EnableRetryOnFailure needs the scope inside of "
            + "an execution strategy. If one of these was the cause, give the handler [NotTransactional]")]
    internal static partial void ScopeAborted(ILogger logger, string request);

    [LoggerMessage(EventId = 4810, Level = LogLevel.Warning,
        Message = "Catga checks the id of {Request} in a Serializable transaction, so unrelated commands can fail with "
            + "a deadlock or a serialization failure on its tables. Retry the transaction, or use ReadCommitted. A "
            + "TransactionScope is Serializable unless its options say otherwise")]
    internal static partial void IsSerializable(ILogger logger, string request);

    [LoggerMessage(EventId = 4811, Level = LogLevel.Warning,
        Message = "Somebody has changed a {Entity} since the caller of {Request} loaded it. The entity keeps its "
            + "concurrency token, so a save of it fails with a conflict. If the handler should work with the newest "
            + "row, let the caller read with AsNoTracking(), or set Catga:Database:ReloadsConcurrencyTokens to true. "
            + "Either value turns this warning off")]
    internal static partial void KeepsToken(ILogger logger, string request, string entity);

    [LoggerMessage(EventId = 4812, Level = LogLevel.Warning,
        Message = "A save writes the change of a {Entity} that the caller had made before {Request} was rolled back. "
            + "If that change belongs to the command, make it in the handler, or set "
            + "Catga:Database:KeepsEntitiesOfCaller to false. Either value turns this warning off")]
    internal static partial void SavesKept(ILogger logger, string request, string entity);

    [LoggerMessage(EventId = 4813, Level = LogLevel.Warning,
        Message = "The handler of {Request} has left changes in {Context}, which Catga does not save, because this "
            + "context sets its connections up in another way. Save it yourself. If its interceptors limit no "
            + "privileges, set Catga:Database:SharesDespiteInterceptors to true")]
    internal static partial void HasOwnSetup(ILogger logger, string request, string context);

    [LoggerMessage(EventId = 4814, Level = LogLevel.Warning,
        Message = "A transaction of {Context} has ended without a commit, which has also undone a call of "
            + "IJobScheduler, such as CancelAsync. The run or the job is as it was before. If such calls should take "
            + "effect at once, set Catga:Database:JobChangesJoinTransaction to false. Either value turns this warning "
            + "off")]
    internal static partial void UndoesJobChange(ILogger logger, string context);

    [LoggerMessage(EventId = 4830, Level = LogLevel.Warning,
        Message = "The handler of {Request} has succeeded after its cancellation, and is rolled back, so a repeat runs "
            + "it again. Either its save took too long, or it may have broken its work off, because it or one of its "
            + "services reads IsCancellationRequested or catches the cancellation. To have each success committed, "
            + "call ThrowIfCancellationRequested, and let that exception pass, or add [CommitOnCancellation]")]
    internal static partial void IsBrokenOff(ILogger logger, string request);

    [LoggerMessage(EventId = 4831, Level = LogLevel.Warning,
        Message = "The handler of {Request} has added a {Entity}, whose key is generated by the save, and {Place} has "
            + "an empty id. If that is meant to be the key, call SaveChangesAsync in the handler before it reads the "
            + "key or adds a domain event, or assign the key yourself. Either turns this warning off")]
    internal static partial void CopiesEmptyKey(ILogger logger, string request, string entity, string place);

    [LoggerMessage(EventId = 4832, Level = LogLevel.Warning,
        Message = "A {Response} cannot be written as JSON after the save, so a repeat gets its values from before, "
            + "without generated keys. Return a type that contains no entities")]
    internal static partial void RecordsEarlyReply(ILogger logger, Exception failure, string response);

    [LoggerMessage(EventId = 4833, Level = LogLevel.Warning,
        Message = "The handler of {Sender} sends {Request}, whose queries miss the changes of an earlier command, "
            + "because Catga cannot save them yet. If the sender's entities are incomplete, complete them first. If "
            + "the database refuses a row of the earlier command, the commit fails too. To catch that error in the "
            + "sender, call SaveChangesAsync in the earlier handler")]
    internal static partial void HidesChanges(ILogger logger, Exception? refusal, string sender, string request);

    [LoggerMessage(EventId = 4834, Level = LogLevel.Warning,
        Message = "{Context} uses the connection of {Owner} in a transaction, which may lack one of its types. Give "
            + "both the same mappings, for example with ConfigureDataSource(source => source.MapEnum<T>()) in the "
            + "options of the context that owns the connection")]
    internal static partial void LacksMapping(ILogger logger, string context, string owner);

    [LoggerMessage(EventId = 4835, Level = LogLevel.Information,
        Message = "These behaviors run inside of transactions, so their code after next runs before the commit: "
            + "{Behaviors}. IAfterCommit runs code after it")]
    internal static partial void RunInside(ILogger logger, string behaviors);

    [LoggerMessage(EventId = 4836, Level = LogLevel.Error,
        Message = "An action of IAfterCommit has failed. Its command stays committed, and the action is not repeated")]
    internal static partial void ActionFailed(ILogger logger, Exception failure);

    [LoggerMessage(EventId = 4837, Level = LogLevel.Warning,
        Message = "The handler of {Request} has succeeded after its cancellation, and what it has saved is committed. "
            + "That may be half of its work, because it or one of its services reads IsCancellationRequested or "
            + "catches the cancellation. To have such work rolled back, call ThrowIfCancellationRequested, and let "
            + "that exception pass, or add [RollBackOnCancellation]")]
    internal static partial void CommitsBrokenOffWork(ILogger logger, string request);

    [LoggerMessage(EventId = 4838, Level = LogLevel.Warning,
        Message = "The handler of {Request} has caught the exception of a domain event, and is committed with what the "
            + "handlers of that event had changed by then. The event is not published again. Let the exception pass, "
            + "or catch it in the handler of the event")]
    internal static partial void IgnoresFailedEvent(ILogger logger, Exception failure, string request);

    [LoggerMessage(EventId = 4839, Level = LogLevel.Warning,
        Message = "The handler of {Request} did not succeed, but a behavior returned a success, so the changes of the "
            + "failed attempt are committed. Await each call of next before you continue. For a nested command, set "
            + "Catga:Defaults to 2. On SQL Server, turn off MultipleActiveResultSets")]
    internal static partial void CommitsFailedAttempt(ILogger logger, string request);

    [LoggerMessage(EventId = 4840, Level = LogLevel.Warning,
        Message = "Catga saves the changes of the commands that the handler of {Sender} sends before that handler "
            + "ends, so {Effect}. To wait for its own save or the commit, set Catga:Database:SavesNestedCommands to "
            + "false. Later commands then do not find these rows in queries. Either value turns this warning off")]
    internal static partial void SavesNestedCommands(ILogger logger, string sender, string effect);

    [LoggerMessage(EventId = 4841, Level = LogLevel.Warning,
        Message = "The handler of {Request} returned a success after it was canceled, and Catga assumes that its work "
            + "is complete. If it can stop early without an exception, add [RollBackOnCancellation]. Otherwise, add "
            + "[CommitOnCancellation]")]
    internal static partial void AssumesFinished(ILogger logger, string request);

    [LoggerMessage(EventId = 4842, Level = LogLevel.Warning,
        Message = "An IAfterCommit action left unsaved changes in {Context}. Catga does not save them, because the "
            + "transaction has ended. Make these changes in the handler, or send a command")]
    internal static partial void ActionLeftChanges(ILogger logger, string context);

    [LoggerMessage(EventId = 4843, Level = LogLevel.Warning,
        Message = "A statement of {Request} failed, because a query is still being read in the same transaction. All "
            + "contexts of a transaction share one connection. Read the rows with ToListAsync first, or give the "
            + "handler that reads them [NotTransactional] and send each command in a new service scope")]
    internal static partial void ConnectionIsBusy(ILogger logger, string request);
}
