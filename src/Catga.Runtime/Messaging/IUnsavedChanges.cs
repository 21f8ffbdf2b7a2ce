namespace Catga.Messaging;

/// <summary>Knows whether the handlers of a scope have changed entities without saving them.</summary>
internal interface IUnsavedChanges
{
    /// <summary>
    /// Whether there are such changes, or a transaction that is not committed. It skips busy contexts, and is false if
    /// CATGA7603 is suppressed.
    /// </summary>
    bool Exist { get; }

    /// <summary>Fails an event handler without a transaction that has left changes unsaved.</summary>
    /// <exception cref="InvalidOperationException">There are such changes.</exception>
    void CheckEvent(Type eventType);
}
