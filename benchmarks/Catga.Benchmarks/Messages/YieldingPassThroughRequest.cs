namespace Catga.Benchmarks.Messages;

/// <summary>Its handler suspends, and has three behaviors that only call the rest of the chain.</summary>
public sealed record YieldingPassThroughRequest : IRequest<Response>;

[PipelineBehavior(typeof(FirstPassThroughBehavior<,>))]
[PipelineBehavior(typeof(SecondPassThroughBehavior<,>))]
[PipelineBehavior(typeof(ThirdPassThroughBehavior<,>))]
public sealed class YieldingPassThroughRequestHandler : IRequestHandler<YieldingPassThroughRequest, Response>
{
    public async ValueTask<CatgaResult<Response>> HandleAsync(
        YieldingPassThroughRequest request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        return Response.Ready;
    }
}
