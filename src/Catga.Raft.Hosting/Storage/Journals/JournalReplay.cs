using System.Buffers.Binary;
using Catga.Raft.Hosting.Format;

namespace Catga.Raft.Hosting.Storage.Journals;

/// <summary>Rebuilds the state of the log from the records of the journal.</summary>
internal sealed class JournalReplay
{
    public LogMap Map { get; } = new();

    public RaftEffect.PersistVote LastVote { get; private set; } = new(Term.Zero, VotedFor: null);

    public LogIndex CommitIndex { get; private set; }

    /// <summary>The segment in which the log continues, if the last record specifies one.</summary>
    public long? Successor { get; private set; }

    /// <summary>Continues with the next segment.</summary>
    public void Enter(Segment segment, SegmentReader reader, ulong? nextBatch)
    {
        SegmentHeader header = reader.Header;
        if (nextBatch is null)
        {
            Map.Reset(header.Start, header.StartTerm);
        }
        else if (header.FirstBatch != nextBatch || header.Start != Map.LastIndex || header.StartTerm != Map.LastTerm)
        {
            throw new NodeStorageException(
                $"It begins after entry {header.Start} of term {header.StartTerm}, and the previous segment ends with "
                + $"{Map.LastIndex} of term {Map.LastTerm}.", segment.Name, 0);
        }

        Successor = null;
    }

    /// <summary>Processes the batch that was just read.</summary>
    public void ApplyRecord(Segment segment, SegmentReader reader)
    {
        ReadOnlyMemory<byte> content = reader.Content;
        for (int at = 0; at < content.Length;)
        {
            try
            {
                at += TakeRecord(content[at..], new RecordLocation(default, segment.Number, reader.OffsetOf(at)));
            }
            catch (InvalidDataException exception)
            {
                throw new NodeStorageException(exception.Message, segment.Name, reader.OffsetOf(at));
            }
        }
    }

    private int TakeRecord(ReadOnlyMemory<byte> rest, RecordLocation location)
    {
        int length = rest.Length < RecordReader.LengthBytes ? 0 : BinaryPrimitives.ReadInt32LittleEndian(rest.Span);
        if (length <= 0 || length > rest.Length - RecordReader.LengthBytes)
            throw new InvalidDataException($"A record of {length} bytes does not fit into its batch.");
        if (Successor is not null)
            throw new InvalidDataException("There is a record after the end of the segment.");

        ApplyRecord(new ByteReader(rest.Slice(RecordReader.LengthBytes, length)), location);
        return RecordReader.LengthBytes + length;
    }

    private void ApplyRecord(ByteReader record, RecordLocation location)
    {
        RecordKind kind = (RecordKind)record.Byte();
        switch (kind)
        {
            case RecordKind.Vote:
                LastVote = new RaftEffect.PersistVote(record.Term(), record.Flag() ? record.Member() : null)
                {
                    LastAcknowledged = record.Flag() ? record.Position() : null,
                    LongestPromise = record.Duration(),
                };
                break;
            case RecordKind.Entry:
                LogEntry entry = record.Entry();
                if (entry.Index != Map.LastIndex.Next)
                    throw new InvalidDataException($"Entry {entry.Index} cannot follow entry {Map.LastIndex}.");
                Map.Append(location with { Term = entry.Term });
                break;
            case RecordKind.Truncation:
                LogPosition end = record.Position();
                Map.TruncateFrom(end.Index, end.Term);
                break;
            case RecordKind.Bootstrap:
                LogPosition start = record.Position();
                Map.Reset(start.Index, start.Term);
                break;
            case RecordKind.Commit:
                CommitIndex = record.Index();
                break;
            case RecordKind.Successor:
                Successor = record.Unsigned();
                break;
            default:
                throw new InvalidDataException($"The record kind {(byte)kind} is unknown. A newer version wrote it.");
        }
    }
}
