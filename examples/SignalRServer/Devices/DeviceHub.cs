using Catga;
using Catga.Cluster;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.SignalR;

namespace SignalRServer.Devices;

/// <summary>Makes this node the owner of each device that connects to it.</summary>
[Authorize]
internal sealed class DeviceHub(IKeyClaims<Device> claims) : Hub
{
    public override async Task OnConnectedAsync()
    {
        // The callback outlives this hub object, so it must not use the Context property.
        HubCallerContext connection = Context;
        var lifetime = connection.Features.GetRequiredFeature<IConnectionLifetimeNotificationFeature>();
        try
        {
            KeyClaim claim = await claims.ClaimAsync(
                connection.UserIdentifier!, new Device(connection.ConnectionId), connection.ConnectionAborted);
            connection.Items[typeof(KeyClaim)] = claim;
            claim.Lost.Register(() =>
            {
                if (claim.EndReason == KeyClaimEndReason.Replaced)
                    connection.Abort(); // The client stays away.
                else
                    lifetime.RequestClose(); // The client reconnects.
            });

            // SignalR skips OnDisconnectedAsync if a later step or a hub filter throws.
            connection.Features.GetRequiredFeature<IConnectionLifetimeFeature>().ConnectionClosed
                .Register(() => _ = claim.DisposeAsync().AsTask());
        }
        catch (Exception failure) when (failure is CatgaException or OperationCanceledException)
        {
            // An exception from this method would also tell the client to stay away.
            lifetime.RequestClose();
        }
    }

    public override async Task OnDisconnectedAsync(Exception? exception)
    {
        if (Context.Items.TryGetValue(typeof(KeyClaim), out object? claim))
            await ((KeyClaim)claim!).DisposeAsync();
    }
}
