using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>Stores which cluster a node belongs to, before the node acts as a member.</summary>
internal static class FoundingRecordWriter
{
    /// <summary>Stores the founding of a node without state, which starts a cluster or is being added to one.</summary>
    public static void SaveFounding(NodeServices services, StoredIdentity identity, Action<LoadedState> done) =>
        services.Disk.Post(() =>
        {
            services.Storage.SaveIdentity(identity);
            LoadedState loaded = LoadedState.From(services.Storage, identity, services.Options.SupportedFeatureLevel);
            services.EventQueue.Post(() => done(loaded));
        });

    /// <summary>Moves a node that was being added to a cluster to the one that replaces it.</summary>
    public static void SaveNewFounding(
        NodeServices services, StoredIdentity identity, Term term, Action<LoadedState> done)
    {
        Founding founding = identity.Founding!;
        DurableState durable = new(FoundingRecordFactory.LogStartFor(identity.Self, founding)) { Term = term };
        services.Disk.Post(() =>
        {
            services.Storage.SaveIdentity(identity);
            services.EventQueue.Post(() => done(new LoadedState(founding, durable, Content: null)));
        });
    }
}

/// <summary>Creates the first snapshot of a new cluster from one node's state of the former cluster.</summary>
/// <remarks>
/// All entries of the log are included, even if they are not committed: the lost nodes may have acknowledged them.
/// Entries that were never acknowledged can be included too, as after any election.
/// </remarks>
internal static class ClusterReformer
{
    private const int EntriesAtOnce = 256;
    private const int BytesAtOnce = 1024 * 1024;
    private const int PieceBytes = 64 * 1024;

    /// <summary>Starts after all earlier work of the disk and the state has finished.</summary>
    public static void Begin(
        NodeServices services, Applier applier, LogIndex last, StoredIdentity identity, Action<LoadedState> done) =>
        services.Disk.Post(() => services.ApplyThread.Post(() => ApplyRest(services, applier, last, identity, done)));

    private static void ApplyRest(
        NodeServices services, Applier applier, LogIndex last, StoredIdentity identity, Action<LoadedState> done)
    {
        LogIndex next = applier.AppliedIndex.Next;
        if (next > last)
        {
            IStateSnapshot snapshot = services.State.TakeSnapshot();
            services.Disk.Post(() => Store(services, applier, snapshot, identity, done));
            return;
        }

        services.Disk.Post(() =>
        {
            IReadOnlyList<LogEntry> entries = services.Storage.ReadEntries(next, EntriesAtOnce, BytesAtOnce);
            services.ApplyThread.Post(() =>
            {
                if (entries.Count == 0)
                    throw new InvalidOperationException($"The log has no entry {next}, but ends at {last}.");
                applier.Apply(entries);
                ApplyRest(services, applier, last, identity, done);
            });
        });
    }

    /// <summary>The identity is stored first. After an interruption, the operator is asked again.</summary>
    private static void Store(
        NodeServices services, Applier applier, IStateSnapshot snapshot, StoredIdentity identity,
        Action<LoadedState> done)
    {
        Founding founding = identity.Founding!;
        SnapshotPoint start = founding.Start;
        using (snapshot)
        using (PieceStream pieces = new(piece => services.Storage.Write(piece), start, PieceBytes))
            SnapshotContent.Write(snapshot, pieces);
        services.Storage.Sync();
        services.Storage.SaveIdentity(identity);
        services.Storage.Write(new RaftEffect.InstallSnapshot(start));
        services.Storage.Write(new RaftEffect.PersistVote(start.Term, VotedFor: null));
        services.Storage.Sync();

        LoadedState loaded = new(founding, new DurableState(start) { Term = start.Term }, Content: null);
        services.EventQueue.Post(() => done(loaded));
    }

    /// <summary>Divides the content into parts of a snapshot, as if a leader had sent them.</summary>
    private sealed class PieceStream(Action<RaftEffect> write, SnapshotPoint point, int pieceBytes)
        : OneWayStream(isRead: false)
    {
        private readonly MemoryStream _piece = new();
        private long _offset;

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            while (buffer.Length > 0)
            {
                int taken = Math.Min(buffer.Length, pieceBytes - (int)_piece.Length);
                _piece.Write(buffer[..taken]);
                buffer = buffer[taken..];
                if (_piece.Length == pieceBytes)
                    WritePiece();
            }
        }

        protected override void Dispose(bool disposing)
        {
            if (_piece.Length > 0)
                WritePiece();
            base.Dispose(disposing);
        }

        private void WritePiece()
        {
            byte[] piece = _piece.ToArray();
            write(new RaftEffect.WriteSnapshot(point, _offset, piece));
            _offset += piece.Length;
            _piece.SetLength(0);
        }
    }
}
