using Catga.Dispatch;
using Catga.Startup;

namespace Catga.Cluster.Leadership;

/// <summary>Reports the commands that the work of a former leader sends to the next one.</summary>
internal sealed class FormerLeaderCommandCheck(
    CommandScope commands, RouteCatalog catalog, RuntimeWarnings runtimeWarnings)
{
    /// <summary>Whether the running code belongs to a leadership term.</summary>
    public bool IsInLeaderTerm => commands.LeaderWork is not null;

    /// <summary>Warns if the term of the running code has ended.</summary>
    /// <exception cref="InvalidOperationException">The application has made the warning an error.</exception>
    public ValueTask CheckAsync(Type request, bool isWrapped) =>
        // A former leader must still be able to release its locks.
        !IsInLeaderTerm || catalog.Find(request) is { IsInternal: true }
            ? default
            : CheckAsync(request.Name, isWrapped ? WarningCode.LateMediatorMessage : WarningCode.LateLeaderCommand);

    /// <inheritdoc cref="CheckAsync(Type, bool)"/>
    public async ValueTask CheckAsync(string command, WarningCode code = WarningCode.LateLeaderCommand)
    {
        if (!runtimeWarnings.IsEnabled(code) || commands.LeaderWork is not { } work
            || await work.Term.IsHeldAsync().ConfigureAwait(false))
        {
            return;
        }

        runtimeWarnings.Warn(
            code,
            $"The leadership term of {work.Name} had ended when it sent {command}, and the next leader cannot "
            + "tell that the command is late. Stop the work when its token is canceled.");
    }
}
