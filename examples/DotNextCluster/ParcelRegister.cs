using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace DotNextCluster;

/// <summary>The registered parcels. DotNext applies each committed log entry to this class, on every node.</summary>
/// <param name="snapshots">The folder for this node's snapshots.</param>
internal sealed class ParcelRegister(DirectoryInfo snapshots) : SimpleStateMachine(snapshots)
{
    private const int EntriesPerSnapshot = 100;

    private volatile ImmutableSortedSet<string> _parcels = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    public IReadOnlySet<string> Parcels => _parcels;

    /// <summary>Applies an entry, and returns whether DotNext should take a snapshot.</summary>
    protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        // DotNext also logs its elections and its members.
        if (!entry.IsConfiguration && entry.TryGetPayload(out ReadOnlySequence<byte> parcel) && !parcel.IsEmpty)
            _parcels = _parcels.Add(Encoding.UTF8.GetString(parcel));
        return new(entry.Index % EntriesPerSnapshot == 0);
    }

    protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) =>
        writer.Invoke(JsonSerializer.SerializeToUtf8Bytes(_parcels), token);

    protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token)
    {
        byte[] json = await File.ReadAllBytesAsync(snapshotFile.FullName, token);
        _parcels = _parcels.Clear().Union(JsonSerializer.Deserialize<string[]>(json)!);
    }
}
