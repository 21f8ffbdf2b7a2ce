using Catga.Raft.Hosting;
using Catga.Raft.Identity;

namespace Catga.Cluster.Replication;

/// <summary>Lets an application's own replicated state open a log that contains fencing commands.</summary>
/// <remarks>
/// Preview 8 and earlier wrote such a command for each lock. The application can use the same byte for one of its
/// commands, so the state still receives it, and only a rejection identifies it as a fencing command.
/// </remarks>
internal sealed class ApplicationState(IReplicatedState state, ILogger logger) : IReplicatedState
{
    private bool _hasLogged;

    public object? Apply(LogIndex index, ReadOnlyMemory<byte> command)
    {
        try
        {
            return state.Apply(index, command);
        }
        catch (Exception rejection) when (command.Span is [(byte)CommandKind.FencingToken]
            && rejection is not (IOException or OutOfMemoryException))
        {
            if (!_hasLogged)
                ReplicationLog.FencingCommandSkipped(logger, state.GetType().Name, index.Value, rejection);
            _hasLogged = true;
            return null;
        }
    }

    public IStateSnapshot TakeSnapshot() => state.TakeSnapshot();

    public void Restore(Stream content) => state.Restore(content);
}

/// <summary>Event IDs 3880 to 3899.</summary>
internal static partial class ReplicationLog
{
    [LoggerMessage(EventId = 3880, Level = LogLevel.Warning,
        Message = "{State} rejected log entry {Index}, which consists of the byte 1. Earlier versions of Catga wrote "
            + "such an entry for each lock, so this node skips these entries if the state rejects them")]
    internal static partial void FencingCommandSkipped(ILogger logger, string state, long index, Exception rejection);
}
