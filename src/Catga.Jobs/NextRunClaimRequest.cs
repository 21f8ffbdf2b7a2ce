namespace Catga.Jobs;

/// <summary>A request to pass the key of a run to the next run, and to claim that run, in the same commit.</summary>
/// <remarks>
/// The store claims the first blocked run with the key, but only if the worker would claim it next anyway: the queue is
/// not paused, and no run in it is older. So the order of the queue stays the same, and a busy key starves no other.
/// The handover need not change the queue version, because the key has a holder before and after it.
/// </remarks>
/// <param name="messages">The names of the commands and event handlers that the worker accepts.</param>
internal sealed class NextRunClaimRequest(string[] messages)
{
    internal string[] Messages => messages;

    /// <summary>The claimed run, as it is stored; null if there is none. It counts only after the commit.</summary>
    internal JobRun? Successor { get; set; }
}
