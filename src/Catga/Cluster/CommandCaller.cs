using Catga.Inbox;

namespace Catga.Cluster;

/// <summary>Finds the caller of the current command.</summary>
/// <param name="commands">The current command.</param>
/// <param name="own">The application's own information about its callers, if it has any.</param>
internal sealed class CommandCaller(CommandScope commands, IInboxCaller? own = null)
{
    // For a forwarded command, the application on this node would see the other node and not the real caller.
    internal string? Name => commands.Running is { } running ? running.Context.Caller : own?.Name;

    internal bool IsDelivery => commands.Context.IsDelivery;
}
