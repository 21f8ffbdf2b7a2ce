namespace Catga.Raft.Hosting;

/// <summary>The state that the log replicates.</summary>
/// <remarks>
/// All calls are made sequentially on one thread. Every node applies the same commands in the same order and must reach
/// the same state, so <see cref="Apply"/> must not depend on the clock, random numbers or other services.
/// </remarks>
public interface IReplicatedState
{
    /// <summary>Applies a committed command.</summary>
    /// <param name="index">The log index of the command. It increases with every call, but not always by one.</param>
    /// <param name="command">The bytes of the command. They stay valid after the call.</param>
    /// <returns>The result for the caller, on the node that proposed the command; null for no result.</returns>
    /// <remarks>An exception stops the node, because it cannot continue without this command.</remarks>
    object? Apply(LogIndex index, ReadOnlyMemory<byte> command);

    /// <summary>Captures the current state. This must be fast, because no commands are applied meanwhile.</summary>
    /// <returns>The captured state.</returns>
    IStateSnapshot TakeSnapshot();

    /// <summary>Replaces the state with a snapshot that was written earlier, on this or another node.</summary>
    /// <param name="content">
    /// The data written by <see cref="IStateSnapshot.WriteTo"/>. The stream is not seekable.
    /// </param>
    void Restore(Stream content);
}

/// <summary>
/// A point-in-time snapshot of the state. It is written on another thread while the state continues to change.
/// </summary>
public interface IStateSnapshot : IDisposable
{
    /// <summary>Writes the state as it was when the snapshot was taken.</summary>
    /// <param name="destination">The stream to write to. It is not seekable.</param>
    void WriteTo(Stream destination);
}
