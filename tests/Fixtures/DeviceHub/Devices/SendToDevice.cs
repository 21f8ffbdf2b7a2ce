using Catga;

namespace DeviceHub.Devices;

/// <summary>Sends a text to a device, waits for its acknowledgment, and stores a receipt.</summary>
internal sealed record SendToDevice(Guid MessageId, string DeviceId, string Text) : ICommand, IIdentified;
