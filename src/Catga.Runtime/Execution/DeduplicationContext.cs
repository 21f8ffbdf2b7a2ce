using Catga.Inbox;
using Catga.Redelivery;

namespace Catga.Execution;

/// <summary>
/// Requires a command to commit its changes together with its reply. After a failure, the next leader finds the reply
/// and knows that the command has run.
/// </summary>
/// <param name="Key">The id of the command, its message and its caller, and a digest of its content.</param>
/// <param name="Policy">The rules of the command's origin.</param>
/// <param name="History">Where the reply to an earlier attempt can be.</param>
/// <param name="MayHaveRun">Whether an earlier attempt may have run, on this leader or on another one.</param>
/// <param name="IsFirst">
/// Whether no command before had this id. The record can then be written together with the changes.
/// </param>
internal sealed record DeduplicationContext(
    InboxKey Key, RedeliveryPolicy Policy, ReplyLookupRange History, bool MayHaveRun, bool IsFirst = false)
{
    /// <summary>Whether an event is handled. Its success is recorded even if it has changed nothing.</summary>
    internal bool IsOfEvent { get; init; }
}

/// <summary>
/// A service with this interface means that <c>[Transactional]</c> handlers follow a
/// <see cref="DeduplicationContext"/>.
/// </summary>
internal interface IRecordsReplies;

/// <summary>A store in which every node can read the replies that transactions have recorded.</summary>
internal interface IReadsStoredReplies
{
    /// <summary>Returns the reply to a command; null if there is none.</summary>
    /// <param name="scope">The services of the command, which select its database.</param>
    /// <param name="key">The <see cref="DeduplicationContext.Key"/> of the command.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    Task<CatgaResult<TResponse>?> FindAsync<TResponse>(
        IServiceProvider scope, InboxKey key, CancellationToken cancellationToken);
}

/// <summary>A marker service that is registered if only the leader can commit a transaction.</summary>
internal sealed class OnlyLeaderWrites;
