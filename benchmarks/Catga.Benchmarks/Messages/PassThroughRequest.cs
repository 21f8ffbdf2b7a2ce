using System.Runtime.CompilerServices;

namespace Catga.Benchmarks.Messages;

/// <summary>A request whose handler has three behaviors that only call the rest of the chain.</summary>
public sealed record PassThroughRequest : IRequest<Response>;

[PipelineBehavior(typeof(FirstPassThroughBehavior<,>))]
[PipelineBehavior(typeof(SecondPassThroughBehavior<,>))]
[PipelineBehavior(typeof(ThirdPassThroughBehavior<,>))]
public sealed class PassThroughRequestHandler : IRequestHandler<PassThroughRequest, Response>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<CatgaResult<Response>> HandleAsync(
        PassThroughRequest request, CancellationToken cancellationToken) =>
        new(Response.Ready);
}
