using Catga;

namespace BlazorPoll;

public sealed record Vote : ICommand;

public sealed record Voted(int Total) : INotification;

[Lifetime(ServiceLifetime.Singleton)]
public sealed class VoteHandler(IPublisher publisher) : IRequestHandler<Vote>
{
    private int _total;

    public async ValueTask<CatgaResult<Unit>> HandleAsync(Vote request, CancellationToken cancellationToken)
    {
        await publisher.PublishAsync(new Voted(Interlocked.Increment(ref _total)), cancellationToken);
        return Unit.Value;
    }
}
