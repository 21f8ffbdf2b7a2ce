namespace Catga.Execution;

/// <summary>The <c>[OneAtATime]</c> key lock that a running handler holds.</summary>
/// <param name="key">The key.</param>
/// <param name="messageType">The type of the handler's message.</param>
/// <param name="outer">The key lock of the handler that has sent the message; null if there is none.</param>
internal sealed class HeldKeyLock(string key, Type messageType, HeldKeyLock? outer)
{
    internal bool HasEnded { get; set; }

    /// <summary>Returns the key that the transaction of a message must lock; null if there is none.</summary>
    internal string? KeyToLock(Type message) =>
        !HasEnded && message == messageType && outer?.Holds(key) != true ? key : null;

    private bool Holds(string other) => !HasEnded && (other == key || outer?.Holds(other) == true);
}
