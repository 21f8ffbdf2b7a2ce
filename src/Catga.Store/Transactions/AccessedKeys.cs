using Catga.Store.State;

namespace Catga.Store.Transactions;

/// <summary>The keys that an attempt has read and written.</summary>
internal sealed class AccessedKeys(CommitCommand command)
{
    private readonly HashSet<byte[]> _reads = new(command.Reads.Select(read => read.Key), ByteKeyComparer.Instance);
    private readonly HashSet<byte[]> _writes = new(command.Writes.Select(write => write.Key), ByteKeyComparer.Instance);
    private readonly IReadOnlyList<ScannedRange> _ranges = command.Ranges;

    /// <summary>Whether either attempt writes a key that the other one has read.</summary>
    internal bool ConflictsWith(AccessedKeys other) => ReadsAny(other._writes) || other.ReadsAny(_writes);

    private bool ReadsAny(HashSet<byte[]> keys) =>
        (keys.Count < _reads.Count ? _reads.Overlaps(keys) : keys.Overlaps(_reads))
        || _ranges.Any(range => keys.Any(range.Contains));
}
