using Catga;
using Catga.Cluster;
using DeviceHub.Devices;

namespace DatabaseHub;

[ForwardToOwner<Device>(nameof(SendToDevice.DeviceId))]
internal sealed class SendToDeviceHandler(IOwnedKey<Device> device, HubContext database, Checkpoint checkpoint)
    : IRequestHandler<SendToDevice>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(SendToDevice request, CancellationToken cancellationToken)
    {
        if (!await device.State.SendAsync(request.Text, cancellationToken))
            return Device.Disconnected;
        await checkpoint.PassAsync();

        database.Receipts.Add(new Receipt { Text = request.Text });
        return CatgaResult.Success();
    }
}
