using System.Collections.Concurrent;

namespace Catga.Behaviors;

/// <summary>
/// Checks the data annotations of a request before it is handled or forwarded. An invalid request is refused with the
/// error <see cref="CatgaErrorCodes.Invalid"/>. On an assembly, the attribute applies to all handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(ValidationBehavior<,>), Order = BehaviorOrder.Validation)]
public sealed class ValidatedAttribute : Attribute;

/// <summary>
/// Checks the data annotations of a request. <see cref="ValidatedAttribute"/> adds it to a chain.
/// </summary>
/// <remarks>
/// <para>
/// It checks the annotations of the properties, of the parameters of a positional record, and of the class, and it
/// calls <see cref="System.ComponentModel.DataAnnotations.IValidatableObject"/>. The objects in the properties, lists,
/// dictionaries and tuples of the request are checked too, by the types that they really have.
/// <see cref="CatgaError.Details"/> contains the errors of each field. The check ends after 100 errors.
/// </para>
/// <para>
/// The annotations are read once for each type, and objects can refer to each other. A request in which objects or
/// lists are nested more than 500 levels deep is refused. An object that a getter creates at each call is checked too,
/// but not the objects that it creates itself, because they may have no end.
/// </para>
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public sealed class ValidationBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    private readonly ConcurrentDictionary<Type, AnnotatedType> _types = new();

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        RequestCheck.Run(request!, _types) is { } error ? new(error) : next.InvokeAsync(request, cancellationToken);
}
