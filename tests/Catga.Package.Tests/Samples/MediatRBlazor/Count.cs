using MediatR;

namespace MediatRBlazor;

public sealed record Count : IRequest<int>;

public sealed record Counted : INotification;

public sealed class CountHandler : IRequestHandler<Count, int>
{
    private int _calls;

    public Task<int> Handle(Count request, CancellationToken cancellationToken) => Task.FromResult(++_calls);
}
