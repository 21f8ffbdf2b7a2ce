using Catga.Cluster;

namespace Catga.Execution;

/// <summary>Has the leader run one handler of an event, as if the event were a command for it.</summary>
internal interface IEventForwarder
{
    ValueTask<CatgaResult<Unit>> SendAsync(
        CommandTarget handler, INotification message, CommandContext context, CancellationToken cancellationToken);
}
