using System.Runtime.CompilerServices;

namespace Catga.Benchmarks.Messages;

/// <summary>Its handler depends on a scoped service, so the handler is scoped too.</summary>
public sealed record ScopedRequest : IRequest<Response>;

public sealed class ScopedRequestHandler(UnitOfWork work) : IRequestHandler<ScopedRequest, Response>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<CatgaResult<Response>> HandleAsync(ScopedRequest request, CancellationToken cancellationToken) =>
        new(work.Response);
}
