namespace Catga;

/// <summary>
/// Thrown when a request has no registered handler. This indicates a bug in the application, not invalid input.
/// </summary>
/// <param name="requestType">The type of the request.</param>
public sealed class MissingHandlerException(Type requestType) : InvalidOperationException(
    $"No handler is registered for {requestType}. Write a class that implements IRequestHandler<{requestType.Name}, …> "
    + "in a project that references the Catga package, and call AddCatga() in that project or in one that references "
    + "it. You can also register a handler yourself with AddRequestHandler<TRequest, TResponse, THandler>().")
{
    /// <summary>The type of the request that has no handler.</summary>
    public Type RequestType { get; } = requestType;
}
