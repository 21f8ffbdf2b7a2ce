using System.Collections.Concurrent;
using Catga.Delivery;
using Catga.Startup;

namespace Catga.Jobs.Operating;

/// <summary>Warns if an event's run can be overtaken by a later event with the same ordering key.</summary>
/// <remarks>The key of a run contains the event type, and all releases must calculate the same key.</remarks>
internal sealed class EventOrderCheck(RuntimeWarnings warnings)
{
    private readonly ConcurrentDictionary<Type, Type> _firstEventTypes = new();

    /// <summary>Checks an event that has an ordering key, and has become a run.</summary>
    internal void Check(EventTarget target, bool hasBackgroundAttribute)
    {
        if (!hasBackgroundAttribute)
        {
            warnings.Log(
                WarningCode.EventsOrderedPerType,
                $"Because a relay stopped during a delivery, the event {TypeNames.Of(target.Type)} became a run. Later "
                + "events of other types with the same ordering key can overtake it. If the order matters, set "
                + "Catga:Events:IsolatesKeyedEvents to false.");
        }
        else if (_firstEventTypes.GetOrAdd(target.HandlerType, target.Type) != target.Type)
        {
            warnings.Log(
                WarningCode.EventsOrderedPerType,
                $"{TypeNames.Of(target.HandlerType)} has [Background], and handles several event types with ordering "
                + "keys. Only events of the same type keep their order. If the order matters, remove the attribute, "
                + "or use one event type.");
        }
    }
}
