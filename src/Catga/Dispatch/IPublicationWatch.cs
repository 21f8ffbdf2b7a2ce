namespace Catga.Dispatch;

/// <summary>Is notified when a scope creates event handlers, which can leave changes unsaved.</summary>
internal interface IPublicationWatch
{
    void Watch(Type eventType);
}
