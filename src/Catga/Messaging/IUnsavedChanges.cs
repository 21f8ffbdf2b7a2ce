namespace Catga.Messaging;

/// <summary>Knows whether the handlers of a scope have changed entities without saving them.</summary>
internal interface IUnsavedChanges
{
    /// <summary>Whether there are such changes, or a transaction that is not committed.</summary>
    bool Exist { get; }

    /// <summary>Returns a function that takes back the unsaved changes of entities that have none now.</summary>
    Action PrepareDiscard();

    /// <summary>Reports the changes that event handlers left unsaved when the event's scope ends.</summary>
    /// <exception cref="InvalidOperationException">There are such changes, and the service refuses that.</exception>
    void CheckEvent(Type eventType);
}

/// <summary>Creates a service whose changes <see cref="IUnsavedChanges"/> sees.</summary>
internal interface IObserved
{
    /// <summary>Whether the service can also keep other values, such as a tenant.</summary>
    bool HasOtherState { get; }
}
