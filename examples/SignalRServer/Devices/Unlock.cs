using Catga;
using Catga.Cluster;
using Microsoft.AspNetCore.SignalR;
using SignalRServer.Identity;

namespace SignalRServer.Devices;

/// <summary>Unlocks a device, and returns its reply.</summary>
internal sealed record Unlock(string DeviceKey) : ICommand<string>;

[ForwardToOwner<Device>(nameof(Unlock.DeviceKey))]
[NotTransactional]
internal sealed class UnlockHandler(IOwnedKey<Device> device, IHubContext<DeviceHub> hub, IHttpContextAccessor http)
    : IRequestHandler<Unlock, string>
{
    public async ValueTask<CatgaResult<string>> HandleAsync(Unlock request, CancellationToken cancellationToken)
    {
        if (http.HttpContext?.User is not { Identity.Name: { } name } user)
            return CatgaError.Forbidden("Only a user can unlock a device.");

        try
        {
            return await hub.Clients.Client(device.State.ConnectionId)
                .InvokeAsync<string>("Unlock", user.InTenant(name), cancellationToken);
        }
        catch (Exception failure) when (failure is IOException || cancellationToken.IsCancellationRequested)
        {
            return new CatgaError(ClusterErrorCodes.OutcomeUnknown, "The device has not replied.");
        }
    }
}
