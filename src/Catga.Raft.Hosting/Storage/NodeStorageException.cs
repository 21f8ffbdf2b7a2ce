namespace Catga.Raft.Hosting.Storage;

/// <summary>
/// Thrown when the state of a node cannot be read or written, or is damaged. The node does not start, or stops.
/// Everything that it has acknowledged is stored.
/// </summary>
public sealed class NodeStorageException : Exception
{
    /// <summary>Creates an exception with a message.</summary>
    /// <param name="message">A message that describes the problem, its location and a solution.</param>
    /// <param name="innerException">The operating system error, if any.</param>
    public NodeStorageException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }

    /// <summary>Creates an exception for a damaged file.</summary>
    /// <param name="message">A message that describes the damage.</param>
    /// <param name="file">The name of the file in the node's folder.</param>
    /// <param name="offset">The position of the damage, in bytes.</param>
    public NodeStorageException(string message, string file, long offset)
        : base($"{file}, offset {offset}: {message}")
    {
        File = file;
        Offset = offset;
    }

    private NodeStorageException(string message, NodeStorageException damage)
        : base(message) => (File, Offset) = (damage.File, damage.Offset);

    /// <summary>The damaged file; null if the exception is not about damage.</summary>
    public string? File { get; }

    /// <summary>The position of the damage in the file, in bytes.</summary>
    public long Offset { get; }

    /// <summary>Adds the folder and the remedy to an exception about a damaged file.</summary>
    internal NodeStorageException WithFolder(string folder) => new(
        $"{Message} The state in {folder} is damaged. If a majority of the nodes still have their state, move this "
        + "folder elsewhere and restart: the node then joins as a new member and gets the state from the others. "
        + "Otherwise, recover a surviving node, or restore a backup.",
        this);
}
