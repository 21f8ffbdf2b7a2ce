using System.Diagnostics;
using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>Takes a snapshot when enough entries have been applied since the last one.</summary>
internal sealed class SnapshotTaker(NodeServices services, Action<LogIndex> taken)
{
    private long _entries;
    private long _bytes;
    private bool _isWriting;

    /// <summary>Counts applied entries. Called on the applier's thread.</summary>
    public void Count(int entries, long bytes)
    {
        _entries += entries;
        services.Metrics.LogBytes = _bytes += bytes;
    }

    /// <summary>Starts counting from zero, because the log starts after another snapshot.</summary>
    public void Reset() => (_entries, _bytes, services.Metrics.LogBytes) = (0, 0, 0);

    /// <summary>Takes a snapshot if it is due. Called on the applier's thread, between two entries.</summary>
    public void TakeIfDue(SnapshotPoint applied)
    {
        bool isDue = _entries >= services.Options.SnapshotEveryEntries || _bytes >= services.Options.SnapshotEveryBytes;
        if (!isDue || _isWriting)
            return;

        _isWriting = true;
        Reset();
        IStateSnapshot snapshot = services.State.TakeSnapshot();
        services.Disk.Post(() => BeginToWrite(applied, snapshot));
    }

    private void BeginToWrite(SnapshotPoint point, IStateSnapshot snapshot)
    {
        Stream stream = services.Storage.CreateSnapshot(point);
        services.Snapshots.Post(() => Write(point, snapshot, stream));
    }

    private void Write(SnapshotPoint point, IStateSnapshot snapshot, Stream stream)
    {
        try
        {
            using (snapshot)
            using (stream)
            using (PacedStream paced = new(stream, IsLate, services.StopToken))
                SnapshotContent.Write(snapshot, paced);
            services.Disk.Post(() => Publish(point));
        }
        catch (OperationCanceledException) when (services.StopToken.IsCancellationRequested)
        {
            // The incomplete snapshot is deleted at the next startup.
        }
#pragma warning disable CA1031 // After any exception, the node must stop.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            services.Fail(new InvalidOperationException(
                $"The snapshot of entry {point.Index} could not be written.", exception));
        }
    }

    // A node that restarts reads all entries after its last snapshot into its memory, so they must not become too many.
    private bool IsLate() => services.Metrics.LogBytes >= services.Options.SnapshotEveryBytes;

    private void Publish(SnapshotPoint point)
    {
        if (services.Storage.PublishSnapshot(point))
        {
            HostLog.SnapshotStored(services.Logger, point.Index.Value);
            taken(point.Index);
        }

        services.ApplyThread.Post(() => _isWriting = false);
    }
}

/// <summary>
/// The format of a stored snapshot: one byte for the version, and then the content of the state. At the start of a
/// cluster the content is empty, so that this differs from a state that writes nothing.
/// </summary>
internal static class SnapshotContent
{
    private const byte Version = 1;

    public static void Write(IStateSnapshot snapshot, Stream destination)
    {
        destination.WriteByte(Version);
        snapshot.WriteTo(destination);
    }

    /// <summary>Restores the state. Returns false if the content is empty.</summary>
    public static bool TryRestore(Stream content, IReplicatedState state)
    {
        int version = content.ReadByte();
        if (version < 0)
            return false;
        if (version != Version)
            throw new InvalidDataException($"The snapshot has format {version}, but this program reads {Version}.");

        state.Restore(content);
        return true;
    }
}

/// <summary>
/// Sleeps after each write for nine times as long as the write took. All nodes take their snapshots at the same entry,
/// and other work should not have to wait for processors and disks on all of them. An overdue snapshot is not
/// throttled.
/// </summary>
internal sealed class PacedStream(Stream destination, Func<bool> isLate, CancellationToken ending)
    : OneWayStream(isRead: false)
{
    private const int RestFactor = 9;
    private static readonly TimeSpan MaxRest = TimeSpan.FromMilliseconds(50);

    // Shorter delays cannot be timed accurately.
    private static readonly TimeSpan MinWork = TimeSpan.FromMilliseconds(1);

    private long _restedAt = Stopwatch.GetTimestamp();

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        ending.ThrowIfCancellationRequested();
        destination.Write(buffer);
        TimeSpan work = Stopwatch.GetElapsedTime(_restedAt);
        if (work < MinWork || isLate())
            return;

        TimeSpan rest = RestFactor * work;
        ending.WaitHandle.WaitOne(rest < MaxRest ? rest : MaxRest);
        _restedAt = Stopwatch.GetTimestamp();
    }
}
