namespace Catga.Benchmarks.Messages;

/// <summary>Its handler suspends, like any handler that reads a file or queries a database.</summary>
public sealed record YieldingRequest : IRequest<Response>;

public sealed class YieldingRequestHandler : IRequestHandler<YieldingRequest, Response>
{
    public async ValueTask<CatgaResult<Response>> HandleAsync(
        YieldingRequest request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        return Response.Ready;
    }
}
