using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Storage.Files;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Storage;

/// <summary>Damaged acknowledged data is never dropped silently. Startup fails and reports the location.</summary>
/// <remarks>The files are in memory, because tens of thousands of startups would each wait for a real sync.</remarks>
public sealed class CorruptionTests(ITestOutputHelper output) : IDisposable
{
    private readonly MemoryFiles _files = new();
    private readonly RecordingStorageLogger _log = new();
    private StorageSettings _settings = TemporaryStateFolder.Small;

    [Fact]
    public void Any_flipped_byte_in_a_log_of_three_segments_stops_startup_with_file_and_offset()
    {
        Fill(segments: 3);
        int flips = 0;
        foreach (string path in Segments())
        {
            byte[] right = Bytes(path);
            for (int offset = 0; offset < right.Length; offset++, flips++)
            {
                byte[] wrong = [.. right];
                wrong[offset] ^= (byte)(1 << (offset % 8));
                Put(path, wrong);

                NodeStorageException refusal = Assert.Throws<NodeStorageException>(Load);

                Assert.Equal(path, refusal.File);
                Assert.InRange(refusal.Offset, offset - offset % 512, offset);
                Assert.Contains($"offset {refusal.Offset}", refusal.Message, StringComparison.Ordinal);
            }

            Put(path, right);
        }

        output.WriteLine($"{flips} flips, each refused");
        Assert.Empty(_log.Warnings);
        Assert.NotEmpty(Load());
    }

    [Fact]
    public void A_log_truncated_at_any_offset_stops_startup_or_ends_with_a_complete_batch()
    {
        string[] all = Fill(segments: 3);
        int refused = 0, ended = 0;
        foreach (string path in Segments())
        {
            byte[] right = Bytes(path);
            for (int length = 0; length < right.Length; length += 3)
            {
                Put(path, right[..length]);
                try
                {
                    string[] rest = Load();
                    Assert.Equal(all[..rest.Length], rest);
                    Assert.True(rest.Length == all.Length || path == Segments()[^1], $"{path} at {length}: {rest.Length}");
                    ended++;
                }
                catch (NodeStorageException refusal)
                {
                    Assert.Equal(path, refusal.File);
                    refused++;
                }
            }

            Put(path, right);
        }

        output.WriteLine($"{refused} refused, {ended} ended before");
        Assert.Equal(all, Load());
    }

    [Fact]
    public void A_missing_segment_stops_startup()
    {
        Fill(segments: 3);
        foreach (string path in Segments())
        {
            _files.Rename(path, "aside");

            NodeStorageException refusal = Assert.Throws<NodeStorageException>(Load);

            Assert.Contains(path, refusal.Message, StringComparison.Ordinal);
            _files.Rename("aside", path);
        }

        Assert.NotEmpty(Load());
    }

    [Fact]
    public void A_missing_log_or_identity_stops_startup()
    {
        Fill(segments: 1);
        _files.Rename("identity", "aside");
        Assert.Contains("identity", Assert.Throws<NodeStorageException>(Load).Message, StringComparison.Ordinal);
        _files.Rename("aside", "identity");
        _files.Rename(Segments()[0], "aside");
        Assert.Contains("log is missing", Assert.Throws<NodeStorageException>(Load).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_flipped_byte_in_the_identity_stops_startup()
    {
        Fill(segments: 1);
        string path = "identity";
        byte[] right = Bytes(path);
        for (int offset = 0; offset < right.Length; offset++)
        {
            byte[] wrong = [.. right];
            wrong[offset] ^= 0x10;
            Put(path, wrong);

            Assert.Equal("identity", Assert.Throws<NodeStorageException>(Load).File);
        }
    }

    [Fact]
    public void Any_flipped_byte_in_a_snapshot_is_detected_before_the_state_is_restored()
    {
        Fill(segments: 1);
        using (NodeStorage storage = Begin())
            NodeStorageTests.Publish(storage, TemporaryStateFolder.Point(3, 1), new string('s', 500));
        string path = _files.List().Single(name => name.StartsWith("snapshot-", StringComparison.Ordinal));
        byte[] right = Bytes(path);
        for (int offset = 0; offset < right.Length; offset++)
        {
            byte[] wrong = [.. right];
            wrong[offset] ^= 0x10;
            Put(path, wrong);

            Assert.Equal(path, Assert.Throws<NodeStorageException>(Load).File);
        }
    }

    [Fact]
    public void A_partially_written_batch_is_truncated_and_the_truncation_is_logged()
    {
        _settings = _settings with { SegmentBytes = 64 * 1024 };
        Fill(segments: 1, batches: 4);
        string path = Segments()[^1];
        byte[] before = Bytes(path);
        using (NodeStorage storage = Begin())
            NodeStorageTests.Store(storage, TemporaryStateFolder.Entries(5, 12, term: 1, bytes: 300));
        byte[] after = Bytes(path);
        int first = Enumerable.Range(0, after.Length).First(i => i >= before.Length || before[i] != after[i]) / 512 * 512;
        for (int lost = first; lost + 512 <= after.Length && after.AsSpan(lost, 512).ContainsAnyExcept((byte)0); lost += 512)
        {
            byte[] torn = [.. after];
            torn.AsSpan(lost, 512).Clear();
            Put(path, torn);
            _log.Warnings.Clear();

            Assert.Equal(4, Load().Length);

            Assert.Contains($", at offset {first}. It had not been acknowledged", Assert.Single(_log.Warnings), StringComparison.Ordinal);
            Assert.Equal(4, Load().Length);
            Assert.Single(_log.Warnings);
        }
    }

    [Fact]
    public void A_lost_sector_before_a_later_batch_stops_startup()
    {
        _settings = _settings with { SegmentBytes = 64 * 1024 };
        Fill(segments: 1, batches: 4);
        string path = Segments()[^1];
        byte[] wrong = Bytes(path);
        wrong.AsSpan(1024, 512).Clear();
        Put(path, wrong);

        NodeStorageException refusal = Assert.Throws<NodeStorageException>(Load);

        Assert.Equal((path, 1024), (refusal.File, refusal.Offset));
    }

    public void Dispose() => _files.Dispose();

    // Writes enough batches to fill the segments, and returns the acknowledged data.
    private string[] Fill(int segments, int batches = 3)
    {
        List<LogEntry> entries = [];
        using NodeStorage storage = Begin();
        NodeStorageTests.Store(storage, new RaftEffect.PersistVote(new Term(1), TemporaryStateFolder.Self));
        for (int i = 1, more = batches; more > 0; i++, more -= Segments().Length < segments ? 0 : 1)
        {
            // Some entries contain zeros, which must not be mistaken for a sector that was never written.
            LogEntry entry = TemporaryStateFolder.Entry(i, 1, bytes: 40 + (i * 37 % 300));
            entries.Add(i % 3 == 0 ? entry with { Command = new byte[600] } : entry);
            NodeStorageTests.Store(storage, new RaftEffect.PersistEntries([entries[^1]]));
        }

        return [.. entries.Select(TemporaryStateFolder.Describe)];
    }

    private string[] Load()
    {
        using NodeStorage storage = NodeStorage.Open(_files, _settings, _log);
        return [.. storage.Load().Entries.Select(TemporaryStateFolder.Describe)];
    }

    private NodeStorage Begin()
    {
        NodeStorage storage = NodeStorage.Open(_files, _settings, _log);
        if (storage.Identity is null)
            storage.SaveIdentity(TemporaryStateFolder.Identity);
        storage.Load();
        return storage;
    }

    private string[] Segments() =>
        [.. _files.List().Where(name => name.StartsWith("log-", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];

    private byte[] Bytes(string name)
    {
        using IFile file = _files.Open(name);
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }

    private void Put(string name, byte[] bytes)
    {
        _files.Delete(name);
        using IFile file = _files.Create(name);
        file.Write(0, bytes);
    }
}
