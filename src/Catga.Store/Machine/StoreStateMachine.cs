using System.Runtime.InteropServices;
using Catga.Cluster.Replication;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Format;
using Catga.Raft.Identity;
using Catga.Store.Outboxes;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Store.Machine;

/// <summary>
/// Applies the entries of the log. The same log leads to the same state on every node, so this class uses no clock and
/// no options.
/// </summary>
internal sealed class StoreStateMachine : IBuiltInState
{
    private volatile StoreState _state = StoreState.Empty;

    /// <summary>Fires after each change of the state.</summary>
    internal ChangeSignal Changed { get; } = new();

    internal StoreWatchers Watchers { get; } = new();

    internal StoreMirrors Mirrors { get; } = new();

    internal StoreState State => _state;

    public object? Apply(LogIndex index, ReadOnlyMemory<byte> command)
    {
        StoreCounters counters = _state.Counters with { Index = index.Value };
        if (!command.IsEmpty && command.Span[0] == (byte)CommandKind.FencingToken)
        {
            // The log index is the new token, so the entry contains nothing to apply.
            _state = _state with { Counters = counters };
            return null;
        }

        ByteReader reader = new(command);
        EntryHead head = EntryHead.Read(ref reader);
        StoreCommand storeCommand = ReadCommand(head.Kind, ref reader);
        reader.End();

        // An entry of an earlier leader can arrive late. Its time is ignored, because that clock may have been ahead.
        if (head.Term >= counters.Term)
            counters = counters with { Term = head.Term, Time = Math.Max(counters.Time, head.Time) };
        StoreStateBuilder update = new(_state, counters);
        object answer = storeCommand.Apply(update);
        _state = update.ToState();
        Watchers.Publish(index.Value, update.Changes);
        Mirrors.Publish(_state, update.Changes);
        Changed.Fire();
        return answer;
    }

    public IStateSnapshot TakeSnapshot() => new StoreSnapshot(State);

    public void Restore(Stream content)
    {
        _state = StoreSnapshot.Read(content, _state);
        Watchers.EndAll();
        Mirrors.Publish(_state, changes: null);
        Changed.Fire();
    }

    private static StoreCommand ReadCommand(StoreCommandKind kind, ref ByteReader reader) => kind switch
    {
        StoreCommandKind.Commit or StoreCommandKind.RecordedCommit or StoreCommandKind.NestedCommit =>
            CommitCommand.Read(kind, ref reader),
        StoreCommandKind.OutboxClaim => OutboxClaim.Read(ref reader),
        StoreCommandKind.OutboxComplete => OutboxComplete.Read(ref reader),
        StoreCommandKind.OutboxFail => OutboxFail.Read(ref reader),
        StoreCommandKind.OutboxReplay => OutboxReplay.Read(ref reader),
        _ => throw new InvalidDataException(
            $"This version does not support log entries of kind {(byte)kind}. Update this node."),
    };
}

/// <summary>The start of every entry of the store.</summary>
/// <param name="Kind">The kind of the command that follows.</param>
/// <param name="Term">The term of the leader that wrote the entry.</param>
/// <param name="Time">The time of the leader, in ticks.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct EntryHead(StoreCommandKind Kind, long Term, long Time)
{
    private const byte Version = 1;

    internal void Write(ByteWriter writer)
    {
        writer.Byte((byte)Kind);
        writer.Byte(Version);
        writer.Number(Term);
        writer.Number(Time);
    }

    internal static EntryHead Read(ref ByteReader reader)
    {
        byte kind = reader.Byte();
        if (reader.Byte() is not Version and var version)
        {
            throw new InvalidDataException(
                $"An entry of kind {kind} has version {version}, but this node reads version {Version}. Update this "
                + "node.");
        }

        EntryHead head = new((StoreCommandKind)kind, reader.Number(), reader.Number());
        return head.Time >= 0 && head.Time <= DateTimeOffset.MaxValue.Ticks && head.Term >= 0
            ? head
            : throw new InvalidDataException($"An entry of kind {kind} has an invalid time or term.");
    }
}
