using System.ComponentModel;

namespace Catga.Messaging;

/// <summary>
/// Receives the types of requests as type arguments, so that no code has to create generic types at run time.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IRequestVisitor
{
    /// <summary>Called for each request that has a handler.</summary>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="name">The name that identifies the request outside this process.</param>
    /// <param name="behaviors">The behaviors of the request, in the order in which they run.</param>
    void Visit<TRequest, TResponse>(string name, IReadOnlyList<Type> behaviors)
        where TRequest : IRequest<TResponse>;

    /// <summary>Called for each request, with the class of its handler.</summary>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="name">The name that identifies the request outside this process.</param>
    /// <param name="handler">The class of the handler.</param>
    /// <param name="behaviors">The behaviors of the request, in the order in which they run.</param>
    void Visit<TRequest, TResponse>(string name, Type handler, IReadOnlyList<Type> behaviors)
        where TRequest : IRequest<TResponse> => Visit<TRequest, TResponse>(name, behaviors);
}
