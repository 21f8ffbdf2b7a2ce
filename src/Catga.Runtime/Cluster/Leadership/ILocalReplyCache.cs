using Catga.Execution;

namespace Catga.Cluster.Leadership;

/// <summary>Applies the rules for the IDs of forwarded commands to those that are sent on the leader.</summary>
internal interface ILocalReplyCache
{
    /// <summary>Whether a request's handler opts out with <see cref="NotHandledOnceAttribute"/>.</summary>
    bool RunsAgain(Type request);

    /// <summary>Calls <paramref name="run"/>, unless a command with the same ID has run or may have run.</summary>
    /// <remarks>A transaction decides that itself, so <paramref name="run"/> gets what it must record.</remarks>
    ValueTask<CommandOutcome<T>> RunOnceAsync<T>(
        object request,
        CommandContext context,
        long term,
        Func<DeduplicationContext?, ValueTask<CommandOutcome<T>>> run,
        CancellationToken cancellationToken);
}
