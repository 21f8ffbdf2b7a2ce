using Catga;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.SignalR;
using SignalRServer.Devices;
using SignalRServer.Identity;

namespace SignalRServer.Users;

/// <summary>Connects the browser tabs of users. A user can have many, so they claim no key.</summary>
[Authorize]
internal sealed class UserHub(IMediator mediator) : Hub
{
    public Task JoinAsync(string group) =>
        Groups.AddToGroupAsync(Context.ConnectionId, Context.User!.InTenant(group), Context.ConnectionAborted);

    public async Task<string> UnlockAsync(string device) =>
        (await mediator.SendAsync(new Unlock(Context.User!.InTenant(device)), Context.ConnectionAborted))
        .Match(reply => reply, error => throw new HubException(error.Code));
}
