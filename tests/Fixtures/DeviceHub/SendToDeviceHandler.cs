using Catga;
using Catga.Cluster;
using DeviceHub.Devices;

namespace DeviceHub;

/// <summary>Only the leader writes to the replicated store, so another command stores the receipt.</summary>
[ForwardToOwner<Device>(nameof(SendToDevice.DeviceId))]
[NotTransactional]
[NotHandledOnce]
internal sealed class SendToDeviceHandler(IOwnedKey<Device> device, IMediator mediator, Checkpoint checkpoint)
    : IRequestHandler<SendToDevice>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(SendToDevice request, CancellationToken cancellationToken)
    {
        if (!await device.State.SendAsync(request.Text, cancellationToken))
            return Device.Disconnected;
        await checkpoint.PassAsync();

        // The device has the command, so only the fence may prevent the receipt.
        return await mediator.SendAsync(new StoreReceipt(request.MessageId, request.Text), CancellationToken.None);
    }
}
