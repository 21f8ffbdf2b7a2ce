using System.Runtime.CompilerServices;
using Catga.Telemetry;

namespace Catga.Benchmarks.Messages;

/// <summary>A request whose handler has the tracing behavior.</summary>
public sealed record TracedRequest : IRequest<Response>;

[Traced]
public sealed class TracedRequestHandler : IRequestHandler<TracedRequest, Response>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<CatgaResult<Response>> HandleAsync(TracedRequest request, CancellationToken cancellationToken) =>
        new(Response.Ready);
}
