using System.Net.WebSockets;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DeviceHub.Devices;

/// <summary>The services and endpoints that do not depend on the store.</summary>
internal static class DeviceEndpoints
{
    public static void AddDevices(this WebApplicationBuilder builder)
    {
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning)
            .AddSimpleConsole(log => log.TimestampFormat = "HH:mm:ss.fff ");
        builder.Services.AddKeyClaims<Device>();
        builder.Services.AddSingleton<Gate>().AddScoped<Checkpoint>().AddSingleton<ReceivedRequests>();
    }

    public static void MapDevices(this WebApplication app)
    {
        app.UseWebSockets();
        app.MapGet("/devices/{id}", ConnectAsync);
        app.MapPost<SendToDevice>("/devices/{deviceId}/commands");

        app.MapGet("/leader", (IClusterCoordinator cluster) => cluster.LeaderEndpoint ?? "none");
        app.MapGet("/requests/{name}/{error?}", app.Services.GetRequiredService<ReceivedRequests>().Count);
        app.MapGet("/gate", (Gate gate) => gate.Count);
        app.MapPost("/gate/close", (Gate gate) => gate.Close());
        app.MapPost("/gate/open", (Gate gate) => gate.Open());
    }

    private static async Task ConnectAsync(string id, HttpContext context, IKeyClaims<Device> claims)
    {
        using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync();
        Device device = new(socket);
        await using KeyClaim claim = await claims.ClaimAsync(id, device, context.RequestAborted);
        await device.RunAsync(claim.Lost);
    }
}
