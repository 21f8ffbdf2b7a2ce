namespace Catga.Dispatch;

/// <summary>
/// The behaviors and handlers that run for one message, with the instances that the container created.
/// </summary>
public abstract class Chain
{
    /// <summary>Fills the empty elements of a chain map, so that a lookup needs no check for null.</summary>
    internal static readonly Chain None = new NoChain();

    /// <summary>The number of this chain's message type; -1 until a mediator has stored the chain.</summary>
    internal int Slot { get; set; } = -1;

    private sealed class NoChain : Chain;
}
