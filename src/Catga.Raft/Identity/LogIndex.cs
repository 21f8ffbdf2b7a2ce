using System.Globalization;
using System.Numerics;

namespace Catga.Raft.Identity;

/// <summary>The position of an entry in the log (Raft §5.3).</summary>
/// <param name="Value">At least 1 for an entry. A hosted cluster starts its log at a higher index.</param>
public readonly record struct LogIndex(long Value)
    : IComparable<LogIndex>, IComparisonOperators<LogIndex, LogIndex, bool>
{
    /// <summary>The index before the first entry.</summary>
    public static LogIndex Zero => default;

    /// <summary>The next index.</summary>
    public LogIndex Next => new(Value + 1);

    /// <summary>The previous index.</summary>
    public LogIndex Previous => new(Value - 1);

    /// <inheritdoc/>
    public static bool operator <(LogIndex left, LogIndex right) => left.Value < right.Value;

    /// <inheritdoc/>
    public static bool operator >(LogIndex left, LogIndex right) => left.Value > right.Value;

    /// <inheritdoc/>
    public static bool operator <=(LogIndex left, LogIndex right) => left.Value <= right.Value;

    /// <inheritdoc/>
    public static bool operator >=(LogIndex left, LogIndex right) => left.Value >= right.Value;

    /// <summary>Moves an index forward, or backward if the count is negative.</summary>
    /// <param name="index">The index to start from.</param>
    /// <param name="count">The number of entries to move.</param>
    /// <returns>The new index.</returns>
    public static LogIndex operator +(LogIndex index, int count) => new(index.Value + count);

    /// <summary>Returns the lower of two indexes.</summary>
    public static LogIndex Min(LogIndex left, LogIndex right) => left < right ? left : right;

    /// <summary>Returns the higher of two indexes.</summary>
    public static LogIndex Max(LogIndex left, LogIndex right) => left > right ? left : right;

    /// <inheritdoc/>
    public int CompareTo(LogIndex other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
