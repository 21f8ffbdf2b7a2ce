namespace Catga.Dispatch;

/// <summary>Receives the types of the request that a route handles.</summary>
internal interface IRequestRouteVisitor
{
    void Visit<TRequest, TResponse>(string name)
        where TRequest : IRequest<TResponse>;
}
