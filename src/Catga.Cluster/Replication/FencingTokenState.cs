using Catga.Raft.Hosting;
using Catga.Raft.Identity;

namespace Catga.Cluster.Replication;

/// <summary>The replicated state without a store. It is empty, because the log only provides fencing tokens.</summary>
internal sealed class FencingTokenState : IBuiltInState, IStateSnapshot
{
    public object? Apply(LogIndex index, ReadOnlyMemory<byte> command) =>
        !command.IsEmpty && command.Span[0] == (byte)CommandKind.FencingToken
            ? null
            : throw new InvalidDataException(
                $"This version does not recognize the command at log index {index}. Update this node, or register the "
                + "store with AddReplicatedStore if the other nodes have one.");

    public IStateSnapshot TakeSnapshot() => this;

    public void Restore(Stream content)
    {
        if (content.ReadByte() >= 0)
        {
            throw new InvalidDataException(
                "The snapshot contains data from a replicated store, which this node does not have. Register it with "
                + "AddReplicatedStore.");
        }
    }

    void IStateSnapshot.WriteTo(Stream destination)
    {
    }

    void IDisposable.Dispose()
    {
    }
}

/// <summary>A replicated state that recognizes each <see cref="CommandKind"/>.</summary>
internal interface IBuiltInState : IReplicatedState;

/// <summary>The first byte of every command that the cluster itself adds to the log. The values never change.</summary>
internal enum CommandKind : byte
{
    /// <summary>The log index of this entry is a new fencing token.</summary>
    FencingToken = 1,
}
