using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Journals;

namespace Catga.Raft.Tests.Hosting.Storage;

/// <summary>Data from a newer version causes an error and is never skipped.</summary>
public sealed class NewerStorageFormatTests : IDisposable
{
    private readonly TemporaryStateFolder _folder = new();

    [Fact]
    public void A_record_of_an_unknown_kind_stops_startup()
    {
        RewriteLastBatch(record => record[RecordReader.LengthBytes] = 99);

        NodeStorageException refusal = Assert.Throws<NodeStorageException>(Load);

        Assert.Contains("kind 99", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("newer", refusal.Message, StringComparison.Ordinal);
        Assert.NotNull(refusal.File);
    }

    [Theory]
    [InlineData("log-*")]
    [InlineData("snapshot-*")]
    public void A_file_of_an_unknown_version_stops_startup(string pattern)
    {
        Fill();
        string path = Directory.GetFiles(_folder.NodePath, pattern)[0];
        byte[] bytes = File.ReadAllBytes(path);
        bytes[8] = 99;
        File.WriteAllBytes(path, bytes);

        Assert.Contains("version 99", Assert.Throws<NodeStorageException>(Load).Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private void Fill()
    {
        using NodeStorage storage = _folder.Begin();
        NodeStorageTests.Store(storage, TemporaryStateFolder.Entries(1, 1, term: 1));
        NodeStorageTests.Publish(storage, TemporaryStateFolder.Point(1, 1), "state");
    }

    private delegate void Change(Span<byte> record);

    private void RewriteLastBatch(Change change)
    {
        Fill();
        string path = _folder.Segments()[^1];
        byte[] bytes = File.ReadAllBytes(path);

        // The header, the batch with the vote, then the entry.
        const int Start = 2 * Sector.Bytes;
        Span<byte> sector = bytes.AsSpan(Start, Sector.Bytes);
        Assert.True(Sector.TryRead(sector, segment: 1, Start, out SectorHeader header));
        change(sector[Sector.HeaderBytes..]);
        Sector.Seal(sector, segment: 1, Start, header);
        File.WriteAllBytes(path, bytes);
    }

    private void Load()
    {
        using NodeStorage storage = _folder.Open();
        storage.Load();
    }
}
