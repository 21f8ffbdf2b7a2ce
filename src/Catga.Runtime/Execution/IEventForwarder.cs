using Catga.Cluster;

namespace Catga.Execution;

/// <summary>Runs one event handler on the leader, as if the event were a command for that handler.</summary>
internal interface IEventForwarder
{
    ValueTask<CatgaResult<Unit>> SendAsync(
        CommandTarget handler, INotification message, CommandContext context, CancellationToken cancellationToken);
}
