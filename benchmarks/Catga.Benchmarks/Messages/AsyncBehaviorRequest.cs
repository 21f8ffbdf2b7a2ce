using System.Runtime.CompilerServices;

namespace Catga.Benchmarks.Messages;

/// <summary>A request whose handler has three ordinary async behaviors.</summary>
public sealed record AsyncBehaviorRequest : IRequest<Response>;

[PipelineBehavior(typeof(FirstAsyncBehavior<,>))]
[PipelineBehavior(typeof(SecondAsyncBehavior<,>))]
[PipelineBehavior(typeof(ThirdAsyncBehavior<,>))]
public sealed class AsyncBehaviorRequestHandler : IRequestHandler<AsyncBehaviorRequest, Response>
{
    [MethodImpl(MethodImplOptions.NoInlining)]
    public ValueTask<CatgaResult<Response>> HandleAsync(
        AsyncBehaviorRequest request, CancellationToken cancellationToken) =>
        new(Response.Ready);
}
