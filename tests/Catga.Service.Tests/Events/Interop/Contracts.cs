using MassTransit;

namespace Catga.Service.Tests.Events.Interop;

public interface IParcelEvent
{
    int ParcelId { get; }
}

[FromBus]
public sealed record ParcelLost(int ParcelId) : IParcelEvent, INotification;

public sealed record ParcelFound(int ParcelId) : INotification;

[FromBus]
[EntityName("parcel-weighed")]
public sealed record ParcelWeighed(int ParcelId) : INotification;

[FromBus]
public sealed record ParcelRouted(int ParcelId, string Country) : INotification;
