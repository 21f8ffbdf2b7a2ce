namespace DeviceHub.Devices;

/// <summary>Lets a test hold a handler before its commit. A held handler ignores cancellation.</summary>
/// <remarks>The service is scoped, so it is disposed after the transaction has ended.</remarks>
internal sealed class Checkpoint(Gate gate) : IDisposable
{
    public Task PassAsync() => gate.EnterAsync(this);

    public void Dispose() => gate.Leave(this);
}
