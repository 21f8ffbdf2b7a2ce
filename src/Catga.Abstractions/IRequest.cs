namespace Catga;

/// <summary>A message that has exactly one response, of type <typeparamref name="TResponse"/>.</summary>
/// <remarks>
/// Prefer <see cref="ICommand{TResponse}"/> for requests that change state and <see cref="IQuery{TResponse}"/> for
/// requests that do not. A behavior can be limited to one of them. A message can be a class, a record or a struct.
/// </remarks>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public interface IRequest<TResponse>;

/// <summary>A request that has one handler and returns no value. Its response is <see cref="Unit"/>.</summary>
public interface IRequest : IRequest<Unit>;
