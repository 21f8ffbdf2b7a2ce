using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Event IDs 4800 to 4899.</summary>
internal static partial class ContextLog
{
    [LoggerMessage(EventId = 4800, Level = LogLevel.Error,
        Message = "{Request} succeeded, but its changes in {Context} were not saved and are lost. Add [Transactional] "
            + "to the handler, or call SaveChangesAsync. A query should not change data")]
    internal static partial void CommandLeftChanges(ILogger logger, string request, string context);

    [LoggerMessage(EventId = 4801, Level = LogLevel.Warning,
        Message = "The event handlers for {Event} did not save their changes in {Context}, so the changes are lost. "
            + "Call SaveChangesAsync, or send a command")]
    internal static partial void EventLeftChanges(ILogger logger, string @event, string context);

    [LoggerMessage(EventId = 4802, Level = LogLevel.Warning,
        Message = "The handler of {Request} saves {Context} outside its transaction, so these changes are not rolled "
            + "back if the handler fails. A context joins the transaction if it comes from the handler's scope rather "
            + "than a factory, and has the same connection string and interceptors. If the interceptors differ but do "
            + "not restrict privileges, set Catga:Database:SharesDespiteInterceptors to true")]
    internal static partial void SavesOutside(ILogger logger, string request, string context);

    [LoggerMessage(EventId = 4806, Level = LogLevel.Warning,
        Message = "The caller of {Request} tracks a {Entity} with a loaded collection, which lacks newer items unless "
            + "the handler loads it again. Use Include in the handler, or AsNoTracking() in the caller")]
    internal static partial void StaysStale(ILogger logger, string request, string entity);

    [LoggerMessage(EventId = 4808, Level = LogLevel.Warning,
        Message = "The handler of {Request} left pending changes to a {Entity} after a save that failed or did not "
            + "accept them, so Catga saves them again. Detach the entity after the error, or call AcceptAllChanges")]
    internal static partial void SavesAgain(ILogger logger, string request, string entity);

    [LoggerMessage(EventId = 4809, Level = LogLevel.Warning,
        Message = "A TransactionScope around {Request} was rolled back. The command keeps a connection open in the "
            + "scope, so a second connection requires a distributed transaction. EnableRetryOnFailure also requires "
            + "the scope to be inside an execution strategy. If either was the cause, add [NotTransactional] to the "
            + "handler")]
    internal static partial void ScopeAborted(ILogger logger, string request);

    [LoggerMessage(EventId = 4810, Level = LogLevel.Warning,
        Message = "Catga checks the idempotency key of {Request} in a Serializable transaction, so unrelated commands "
            + "can fail with a deadlock or a serialization failure on Catga's tables. Retry the transaction, or use "
            + "ReadCommitted. A TransactionScope is Serializable by default")]
    internal static partial void IsSerializable(ILogger logger, string request);

    [LoggerMessage(EventId = 4811, Level = LogLevel.Warning,
        Message = "A {Entity} changed in the database after the caller of {Request} loaded it. The entity keeps its "
            + "concurrency token, so saving it fails with a concurrency conflict. If the handler should use the latest "
            + "row, use AsNoTracking() in the caller")]
    internal static partial void KeepsToken(ILogger logger, string request, string entity);

    [LoggerMessage(EventId = 4830, Level = LogLevel.Warning,
        Message = "The handler of {Request} has succeeded, but its save was canceled and took too long to finish. It "
            + "was rolled back, so a retry runs it again")]
    internal static partial void IsBrokenOff(ILogger logger, string request);

    [LoggerMessage(EventId = 4831, Level = LogLevel.Warning,
        Message = "The handler of {Request} has added a {Entity} whose key is generated on save, and {Place} has an "
            + "empty id. If it should be that key, call SaveChangesAsync in the handler before it reads the key or "
            + "adds a domain event, or assign the key yourself. Either turns this warning off")]
    internal static partial void CopiesEmptyKey(ILogger logger, string request, string entity, string place);

    [LoggerMessage(EventId = 4833, Level = LogLevel.Warning,
        Message = "The handler of {Sender} sends {Request}, whose queries miss the changes of an earlier command, "
            + "because Catga cannot save them yet. If the sender's entities are incomplete, complete them first. If "
            + "the database rejects a row from the earlier command, the commit also fails. To catch that error in the "
            + "sender, call SaveChangesAsync in the earlier handler")]
    internal static partial void HidesChanges(ILogger logger, Exception? refusal, string sender, string request);

    [LoggerMessage(EventId = 4834, Level = LogLevel.Warning,
        Message = "{Context} uses the connection of {Owner} in a transaction, and that connection may be missing one "
            + "of its type mappings. Give both contexts the same mappings, for example with ConfigureDataSource(source "
            + "=> source.MapEnum<T>()) in the options of the context that owns the connection")]
    internal static partial void LacksMapping(ILogger logger, string context, string owner);

    [LoggerMessage(EventId = 4835, Level = LogLevel.Information,
        Message = "These behaviors run inside of transactions, so their code after the call to next runs before the "
            + "commit: {Behaviors}. Use IAfterCommit to run code after the commit")]
    internal static partial void RunInside(ILogger logger, string behaviors);

    [LoggerMessage(EventId = 4836, Level = LogLevel.Error,
        Message = "An IAfterCommit action failed. The command remains committed, and the action is not retried")]
    internal static partial void ActionFailed(ILogger logger, Exception failure);

    [LoggerMessage(EventId = 4842, Level = LogLevel.Warning,
        Message = "An IAfterCommit action left unsaved changes in {Context}. Catga does not save them, because the "
            + "transaction has ended. Make these changes in the handler, or send a command")]
    internal static partial void ActionLeftChanges(ILogger logger, string context);

    [LoggerMessage(EventId = 4843, Level = LogLevel.Warning,
        Message = "A statement of {Request} failed, because a query is still being read in the same transaction. All "
            + "contexts of a transaction share one connection. Read the rows with ToListAsync first, or give the "
            + "handler that reads them [NotTransactional] and send each command in a new service scope")]
    internal static partial void ConnectionIsBusy(ILogger logger, string request);

    [LoggerMessage(EventId = 4844, Level = LogLevel.Error,
        Message = "A failed login in {Request} may not count toward the lockout, because its count could not be "
            + "checked after the commit. The command remains committed")]
    internal static partial void LoginNotCounted(ILogger logger, Exception failure, string request);
}
