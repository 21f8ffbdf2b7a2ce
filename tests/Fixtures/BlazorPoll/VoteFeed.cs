using Catga;

namespace BlazorPoll;

[Lifetime(ServiceLifetime.Singleton)]
public sealed class VoteFeed : INotificationHandler<Voted>
{
    public event Action<Voted>? Received;

    public async ValueTask HandleAsync(Voted voted, CancellationToken cancellationToken) => Received?.Invoke(voted);
}
