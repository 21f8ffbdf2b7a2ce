namespace Catga.Benchmarks.Messages;

/// <summary>
/// Its handler is so small that the JIT removes a direct call, so ratios to that call are meaningless.
/// </summary>
public sealed record InlinedRequest : IRequest<Response>;

public sealed class InlinedRequestHandler : IRequestHandler<InlinedRequest, Response>
{
    public ValueTask<CatgaResult<Response>> HandleAsync(InlinedRequest request, CancellationToken cancellationToken) =>
        new(Response.Ready);
}
