using Catga.Dispatch;

namespace Catga;

/// <summary>Lets a handler or a behavior act when its changes are committed, for example to evict a cache.</summary>
[NeedsCall(typeof(IAfterCommit), "WithDatabase<TContext>() or AddCatgaEntityFramework<TContext>()")]
public interface IAfterCommit
{
    /// <summary>
    /// Runs an action after the commit of the outermost transaction, or at once if there is none. After a rollback of
    /// the command, it does not run.
    /// </summary>
    /// <remarks>
    /// The sender waits for the actions, which run in their order. An exception is logged, and does not fail the
    /// command. A crash can lose an action, so use the outbox for what must happen. Do not use the context in it.
    /// </remarks>
    /// <param name="action">The action.</param>
    /// <returns>A task that completes when the action is noted, or has run.</returns>
    ValueTask RunAsync(Func<Task> action);
}
