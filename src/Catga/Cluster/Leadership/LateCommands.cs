using Catga.Dispatch;
using Catga.Starting;

namespace Catga.Cluster.Leadership;

/// <summary>Reports the commands that the work of a former leader sends to the next one.</summary>
internal sealed class LateCommands(CommandScope commands, RouteCatalog catalog, Pitfalls pitfalls)
{
    /// <summary>Warns if the term of the running code has ended.</summary>
    /// <exception cref="InvalidOperationException">The application has made the warning an error.</exception>
    public async ValueTask CheckAsync(Type request)
    {
        if (commands.LeaderWork is not { } work || await work.Term.IsHeldAsync().ConfigureAwait(false))
            return;

        // A former leader must still be able to release its locks.
        if (catalog.Routes.Any(route => route.MessageType == request && route.IsInternal))
            return;

        pitfalls.Warn(
            WarningCode.LateLeaderCommand,
            $"The leadership term of {work.Name} had ended when it sent {request.Name}, and the next leader cannot "
            + "tell that the command is late. Stop the work when its token is canceled.");
    }
}
