using Catga.Cluster;

namespace Catga.Owners.Load.CatgaNode;

/// <summary>The state of a claim.</summary>
internal sealed class Device;

internal sealed record CallDevice(string Key) : ICommand<int>;

[ForwardToOwner<Device>(nameof(CallDevice.Key))]
[NotTransactional]
internal sealed class CallDeviceHandler : IRequestHandler<CallDevice, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(CallDevice request, CancellationToken cancellationToken) =>
        new(Environment.ProcessId);
}
