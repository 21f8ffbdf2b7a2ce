using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Hosting.Storage.Journals;

/// <summary>The first sector of a segment.</summary>
/// <param name="Number">The number of the segment.</param>
/// <param name="GrowBytes">The length of the file is a multiple of this, unless its last write was interrupted.</param>
/// <param name="FirstBatch">The number of the first batch, which contains term and vote.</param>
/// <param name="Start">The last entry before the segment.</param>
/// <param name="StartTerm">The term of that entry.</param>
internal sealed record SegmentHeader(long Number, int GrowBytes, ulong FirstBatch, LogIndex Start, Term StartTerm)
{
    private static ReadOnlySpan<byte> Type => "CATGALOG"u8;

    public byte[] Encode()
    {
        ByteWriter fields = new();
        fields.Number(Number);
        fields.Number(GrowBytes);
        fields.Fixed(FirstBatch);
        fields.Index(Start);
        fields.Term(StartTerm);
        return FileHeader.Encode(Type, fields, Sector.Bytes);
    }

    public static SegmentHeader Read(IFile file)
    {
        ByteReader fields = FileHeader.Read(file, Type, "segment of the log", out _);
        return new SegmentHeader(
            fields.Unsigned(), (int)fields.Unsigned(), fields.Fixed(), fields.Index(), fields.Term());
    }
}
