namespace Catga.Raft.Identity;

/// <summary>The name of a node. It stays the same across restarts.</summary>
/// <param name="Value">The configured name. Names are compared ordinally.</param>
public readonly record struct NodeId(string Value)
{
    /// <inheritdoc/>
    public override string ToString() => Value;
}
