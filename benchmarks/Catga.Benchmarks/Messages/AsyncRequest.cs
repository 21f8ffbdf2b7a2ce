namespace Catga.Benchmarks.Messages;

/// <summary>Its handler is an async method that completes at once.</summary>
public sealed record AsyncRequest : IRequest<Response>;

public sealed class AsyncRequestHandler : IRequestHandler<AsyncRequest, Response>
{
    public async ValueTask<CatgaResult<Response>> HandleAsync(AsyncRequest request, CancellationToken cancellationToken)
    {
        await default(ValueTask);
        return Response.Ready;
    }
}
