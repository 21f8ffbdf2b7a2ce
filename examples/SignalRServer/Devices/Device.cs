namespace SignalRServer.Devices;

/// <summary>A device that is connected to this node.</summary>
internal sealed record Device(string ConnectionId);
