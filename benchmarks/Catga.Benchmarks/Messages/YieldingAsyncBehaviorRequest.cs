namespace Catga.Benchmarks.Messages;

/// <summary>Its handler suspends, with three async behaviors around it.</summary>
public sealed record YieldingAsyncBehaviorRequest : IRequest<Response>;

[PipelineBehavior(typeof(FirstAsyncBehavior<,>))]
[PipelineBehavior(typeof(SecondAsyncBehavior<,>))]
[PipelineBehavior(typeof(ThirdAsyncBehavior<,>))]
public sealed class YieldingAsyncBehaviorRequestHandler : IRequestHandler<YieldingAsyncBehaviorRequest, Response>
{
    public async ValueTask<CatgaResult<Response>> HandleAsync(
        YieldingAsyncBehaviorRequest request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        return Response.Ready;
    }
}
