using System.Runtime.InteropServices;
using Catga.Raft.Identity;
using Catga.Raft.Membership;

namespace Catga.Raft.Log;

/// <summary>An entry in the replicated log. The index and term together identify it uniquely (Raft §5.3).</summary>
public sealed record LogEntry
{
    // Counts against the size limits, so that many empty entries reach the limits too.
    private const int OverheadBytes = 32;

    /// <summary>The position of the entry in the log.</summary>
    public required LogIndex Index { get; init; }

    /// <summary>The term of the leader that created the entry.</summary>
    public required Term Term { get; init; }

    /// <summary>What the entry contains.</summary>
    public EntryKind Kind { get; init; }

    /// <summary>The bytes of the command. Raft does not interpret them. Empty for other kinds of entries.</summary>
    public ReadOnlyMemory<byte> Command { get; init; }

    /// <summary>The members of the cluster from this entry on. Null for other kinds of entries.</summary>
    public ClusterConfiguration? Configuration { get; init; }

    /// <summary>The size that counts toward the limits, in bytes.</summary>
    public int SizeBytes => OverheadBytes + Command.Length;

    /// <inheritdoc/>
    public override string ToString() => $"{Index}.{Term}";
}

/// <summary>Specifies what a log entry contains.</summary>
public enum EntryKind
{
    /// <summary>An empty entry. A leader starts its term with one to commit earlier entries (Raft §8).</summary>
    NoOp,

    /// <summary>A command for the replicated state.</summary>
    Command,

    /// <summary>A new configuration of the cluster (dissertation §4.1).</summary>
    Configuration,
}

/// <summary>The index and the term of an entry. Two logs are compared by the positions of their last entries.</summary>
/// <param name="Index">The index of the entry.</param>
/// <param name="Term">The term of the entry.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct LogPosition(LogIndex Index, Term Term)
{
    /// <summary>Compares two logs by their last entries (Raft §5.4.1).</summary>
    /// <param name="other">The position of the other log's last entry.</param>
    /// <returns>True if a log that ends at this position is less up to date than the other log.</returns>
    public bool IsBehind(LogPosition other) => Term < other.Term || (Term == other.Term && Index < other.Index);
}

/// <summary>Describes a snapshot: it contains the effect of all entries up to an index (Raft §7).</summary>
/// <param name="Index">
/// The last entry that the snapshot covers. In a new cluster, this is zero, or a number derived from the clock if the
/// members keep their state in memory.
/// </param>
/// <param name="Term">The term of that entry.</param>
/// <param name="Configuration">The members of the cluster as of that entry.</param>
public sealed record SnapshotPoint(LogIndex Index, Term Term, ClusterConfiguration Configuration);
