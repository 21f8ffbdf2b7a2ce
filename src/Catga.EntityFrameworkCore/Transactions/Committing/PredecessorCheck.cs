using Catga.Outbox;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A request to find out whether a message is the only one with its key when it is inserted.</summary>
/// <remarks>
/// Transactions that change the same row have waited for each other by then, so the check sees every message that must
/// be published earlier. A commit can decline the request.
/// </remarks>
internal sealed class PredecessorCheck(EnqueuedMessage message)
{
    internal EnqueuedMessage Message => message;

    /// <summary>Whether the message was inserted, and has no predecessor. It counts only after the commit.</summary>
    internal bool HasNoPredecessor { get; set; }
}
