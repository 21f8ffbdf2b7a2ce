namespace Catga.Messaging;

/// <summary>Knows whether the handlers of a scope have changed entities without saving them.</summary>
internal interface IUnsavedChanges
{
    /// <summary>Whether there are such changes, or a transaction that is not committed.</summary>
    bool HasUncommittedWork { get; }

    /// <summary>The same for CATGA7603. It skips busy contexts, and is false if that warning is suppressed.</summary>
    bool Exist { get; }

    /// <summary>Returns an action that discards later changes to the entities that are unchanged now.</summary>
    Action PrepareDiscard();

    /// <summary>Reports the changes that event handlers left unsaved when the event's scope ends.</summary>
    /// <exception cref="InvalidOperationException">There are such changes, and the service forbids them.</exception>
    void CheckEvent(Type eventType);
}

/// <summary>Marks the factory of a service whose changes <see cref="IUnsavedChanges"/> tracks.</summary>
internal interface IChangeTrackedServiceFactory
{
    /// <summary>Whether the service can also keep other values, such as a tenant.</summary>
    bool HasOtherState { get; }
}
