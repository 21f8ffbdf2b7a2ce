using Microsoft.AspNetCore.SignalR;

namespace SignalRServer.Identity;

/// <summary>Includes the tenant in the user ID, because two tenants can have a user with the same name.</summary>
internal sealed class TenantUserIdProvider : IUserIdProvider
{
    public string? GetUserId(HubConnectionContext connection) =>
        connection.User.Identity?.Name is { } name ? connection.User.InTenant(name) : null;
}
