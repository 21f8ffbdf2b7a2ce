using System.Runtime.CompilerServices;

namespace Catga.Benchmarks.Messages;

/// <summary>Its handler is never inlined. This is the realistic case, because real handlers aren't either.</summary>
public sealed record Ping : IRequest<Response>;

public sealed class PingHandler : IRequestHandler<Ping, Response>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<CatgaResult<Response>> HandleAsync(Ping request, CancellationToken cancellationToken) =>
        new(Response.Ready);
}
