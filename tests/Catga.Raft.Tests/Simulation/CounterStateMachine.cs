using System.Buffers.Binary;
using Catga.Raft.Hosting;

namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// The replicated state. Each counter stores the operation that last changed it. The replies of the latest operations
/// are stored too, so that a repeated operation takes effect once.
/// </summary>
public sealed class CounterStateMachine(bool forgetsAnswers = false, int commandPadding = 0, int snapshotPadding = 0) : ICounterStateMachine
{
    private const int CountBytes = 20;
    private const int AnswerBytes = 16;

    // A reply is stored at its operation number modulo this size, until a newer one overwrites it.
    private const int Remembered = 64;
    private readonly SortedDictionary<int, CounterValue> _counts = [];
    private readonly CounterValue[] _answers = new CounterValue[Remembered];

    public CounterValue Read(int key) => _counts.GetValueOrDefault(key);

    public object Apply(LogIndex index, ReadOnlyMemory<byte> command)
    {
        (long operation, int key) = Parse(command.Span);
        ref CounterValue recorded = ref _answers[operation % Remembered];
        if (recorded.LastOperation == operation && !forgetsAnswers)
            return new AppliedCommandResult(AppliedCommandOutcome.Repeated, recorded);
        if (recorded.LastOperation > operation && !forgetsAnswers)
            return new AppliedCommandResult(AppliedCommandOutcome.Forgotten, default);

        CounterValue count = new(Read(key).Value + 1, operation);
        _counts[key] = count;
        recorded = count;
        return new AppliedCommandResult(AppliedCommandOutcome.Counted, count);
    }

    public byte[] CommandFor(ClientOperation operation) => [.. CommandFor(operation.Id, operation.Key), .. new byte[commandPadding]];

    public static byte[] CommandFor(long operation, int key)
    {
        byte[] command = new byte[12];
        BinaryPrimitives.WriteInt64LittleEndian(command, operation);
        BinaryPrimitives.WriteInt32LittleEndian(command.AsSpan(8), key);
        return command;
    }

    public static (long Operation, int Key) Parse(ReadOnlySpan<byte> command) =>
        (BinaryPrimitives.ReadInt64LittleEndian(command), BinaryPrimitives.ReadInt32LittleEndian(command[8..]));

    public IStateSnapshot TakeSnapshot()
    {
        byte[] bytes = new byte[4 + (_counts.Count * CountBytes) + (Remembered * AnswerBytes) + snapshotPadding];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, _counts.Count);
        Span<byte> rest = bytes.AsSpan(4);
        foreach ((int key, CounterValue count) in _counts)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, key);
            Write(rest[4..], count);
            rest = rest[CountBytes..];
        }

        foreach (CounterValue answer in _answers)
        {
            Write(rest, answer);
            rest = rest[AnswerBytes..];
        }

        return new Snapshot(bytes);
    }

    /// <summary>Restores a snapshot. Empty content is the initial state of a cluster.</summary>
    public void Restore(Stream content)
    {
        using MemoryStream copy = new();
        content.CopyTo(copy);
        _counts.Clear();
        Array.Clear(_answers);
        ReadOnlySpan<byte> rest = copy.GetBuffer().AsSpan(0, (int)copy.Length);
        if (rest.IsEmpty)
            return;

        int counts = BinaryPrimitives.ReadInt32LittleEndian(rest);
        rest = rest[4..];
        for (int i = 0; i < counts; i++, rest = rest[CountBytes..])
            _counts[BinaryPrimitives.ReadInt32LittleEndian(rest)] = ReadCount(rest[4..]);
        for (int i = 0; i < Remembered; i++, rest = rest[AnswerBytes..])
            _answers[i] = ReadCount(rest);
    }

    private static void Write(Span<byte> target, CounterValue count)
    {
        BinaryPrimitives.WriteInt64LittleEndian(target, count.Value);
        BinaryPrimitives.WriteInt64LittleEndian(target[8..], count.LastOperation);
    }

    private static CounterValue ReadCount(ReadOnlySpan<byte> source) =>
        new(BinaryPrimitives.ReadInt64LittleEndian(source), BinaryPrimitives.ReadInt64LittleEndian(source[8..]));

    /// <summary>Writes the snapshot in chunks, as a large state would.</summary>
    private sealed class Snapshot(byte[] bytes) : IStateSnapshot
    {
        public void WriteTo(Stream destination)
        {
            for (int offset = 0; offset < bytes.Length; offset += 512)
                destination.Write(bytes, offset, Math.Min(512, bytes.Length - offset));
        }

        public void Dispose()
        {
        }
    }
}
