using System.Buffers.Binary;
using System.Globalization;
using Catga.Cluster;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Format;
using Catga.Store;
using Catga.Store.Inboxes;
using Catga.Store.Machine;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Raft.Tests.Simulation.Stores;

/// <summary>
/// The production store as the replicated state. An increment is a transaction: it reads the counter by key or in a
/// scan, writes it, and stores its reply under the operation's number, like a handler with an inbox. A reset writes
/// without reading. A transaction on a lagging node reads stale state, and must conflict.
/// </summary>
/// <param name="looksAtNothing">Whether transactions omit their read sets, so that nothing conflicts.</param>
internal sealed class StoreBackedCounterStateMachine(bool looksAtNothing = false) : ICounterStateMachine
{
    private const int ScanEvery = 3;
    private static readonly StoreOptions Options = new();
    private static readonly StoreCapacity Capacity =
        new(Microsoft.Extensions.Options.Options.Create(Options), new CommandScope(), new StoreStateMachine());
    private static readonly CountSerializer Serializer = new();
    private readonly StoreStateMachine _machine = new();

    public CounterValue Read(int key)
    {
        IStoreReader reader = new StoreReader(_machine.State, Serializer, Options);
        return reader.Get<CounterValue>(KeyOf(key));
    }

    public byte[] CommandFor(ClientOperation operation)
    {
        StoreTransaction transaction = new(_machine.State, Serializer, Options);
        string key = KeyOf(operation.Key);
        CounterValue before = operation.IsReset ? default
            : operation.Id % ScanEvery == 0 ? transaction.Scan<CounterValue>(key) is [{ Value: CounterValue found }] ? found : default
            : ((IStoreReader)transaction).Get<CounterValue>(key);
        CounterValue after = operation.After(before);
        transaction.Put(key, after);
        transaction.Record(
            Capacity.CreateReply(BitConverter.GetBytes(operation.Id), digest: [], Serializer.Serialize(after)));
        CommitCommand command = transaction.Close(Capacity);
        if (looksAtNothing)
            command = command with { Reads = [], Ranges = [] };

        ByteWriter writer = new();
        new EntryHead(command.Kind, Term: 0, _machine.State.Counters.Time + 1).Write(writer);
        command.Write(writer);
        return writer.ToArray();
    }

    public object Apply(LogIndex index, ReadOnlyMemory<byte> command)
    {
        ByteReader reader = new(command);
        StoreCommandKind kind = EntryHead.Read(ref reader).Kind;
        RecordedReply reply = CommitCommand.Read(kind, ref reader).Reply!;
        return _machine.Apply(index, command) switch
        {
            Unit => new AppliedCommandResult(AppliedCommandOutcome.Counted, Serializer.Deserialize<CounterValue>(reply.Reply.Span)),
            CatgaError { Code: CatgaErrorCodes.Conflict } => FindRecorded(reply.Key) is { } recorded
                ? new AppliedCommandResult(AppliedCommandOutcome.Repeated, recorded)
                : new AppliedCommandResult(AppliedCommandOutcome.Conflicted, default),
            object other => throw new InvariantViolationException($"The store answered {other}"),
            null => throw new InvariantViolationException("The store answered nothing"),
        };
    }

    public IStateSnapshot TakeSnapshot() => _machine.TakeSnapshot();

    public void Restore(Stream content) => _machine.Restore(content);

    private CounterValue? FindRecorded(byte[] key) =>
        _machine.State[StoreTable.Replies].TryGet(key, out StoredRecord record)
            ? Serializer.Deserialize<CounterValue>(StoredReply.Read(record.Value).Reply.Span)
            : null;

    // No key is a prefix of another one, so a scan finds one counter.
    private static string KeyOf(int key) => string.Create(CultureInfo.InvariantCulture, $"count/{key}/");

    private sealed class CountSerializer : IStoreSerializer
    {
        public byte[] Serialize<T>(T value)
        {
            CounterValue count = (CounterValue)(object)value!;
            byte[] bytes = new byte[16];
            BinaryPrimitives.WriteInt64LittleEndian(bytes, count.Value);
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), count.LastOperation);
            return bytes;
        }

        public T Deserialize<T>(ReadOnlySpan<byte> bytes) => (T)(object)new CounterValue(
            BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]));
    }
}
