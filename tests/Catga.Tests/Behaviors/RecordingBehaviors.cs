namespace Catga.Tests.Behaviors;

/// <summary>The base class of the behaviors in these tests. It records when a behavior starts and ends.</summary>
internal abstract class NotedBehavior<TRequest, TResponse>(string name, CallLog callLog)
    : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        callLog.Note("> " + name);
        CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken);
        callLog.Note("< " + name);
        return result;
    }
}

internal sealed class OuterBehavior<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("outer", callLog);

internal sealed class MiddleBehavior<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("middle", callLog);

internal sealed class InnerBehavior<TRequest, TResponse>(CallLog callLog)
    : NotedBehavior<TRequest, TResponse>("inner", callLog);

/// <summary>Handles any request and records it.</summary>
internal abstract class NotingHandler<TRequest>(CallLog callLog) : IRequestHandler<TRequest, string>
    where TRequest : IRequest<string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(TRequest request, CancellationToken cancellationToken)
    {
        callLog.Note("handler");
        return new("answer");
    }
}
