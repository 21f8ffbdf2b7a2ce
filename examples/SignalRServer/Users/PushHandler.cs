using Catga;
using Microsoft.AspNetCore.SignalR;

namespace SignalRServer.Users;

internal sealed record UserMessage(string UserId, string Text) : INotification;

internal sealed record GroupMessage(string Group, string Text) : INotification;

/// <summary>Passes a message to the matching connections of this node.</summary>
internal sealed class PushHandler(IHubContext<UserHub> hub)
    : INotificationHandler<UserMessage>, INotificationHandler<GroupMessage>
{
    public async ValueTask HandleAsync(UserMessage notification, CancellationToken cancellationToken) =>
        await hub.Clients.User(notification.UserId).SendAsync("Message", notification.Text, cancellationToken);

    public async ValueTask HandleAsync(GroupMessage notification, CancellationToken cancellationToken) =>
        await hub.Clients.Group(notification.Group).SendAsync("Message", notification.Text, cancellationToken);
}
