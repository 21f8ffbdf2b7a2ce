using System.Runtime.CompilerServices;

namespace Catga.Benchmarks.Messages;

/// <summary>Three behaviors are added to its chain at run time.</summary>
public sealed record RunTimeBehaviorRequest : IRequest<Response>;

public sealed class RunTimeBehaviorRequestHandler : IRequestHandler<RunTimeBehaviorRequest, Response>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<CatgaResult<Response>> HandleAsync(
        RunTimeBehaviorRequest request, CancellationToken cancellationToken) =>
        new(Response.Ready);
}
