namespace Catga.Dispatch;

/// <summary>Learns that a scope has created the handlers of an event, which can leave changes unsaved.</summary>
internal interface IPublicationWatch
{
    void Watch(Type eventType);
}
