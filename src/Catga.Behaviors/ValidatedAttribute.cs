using System.Collections.Concurrent;
using Catga.Dispatch;

namespace Catga.Behaviors;

/// <summary>
/// Validates a request's data annotations before it is handled or forwarded. Catga rejects an invalid request with
/// <see cref="CatgaErrorCodes.Invalid"/>. On an assembly, the attribute applies to all handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(ValidationBehavior<,>), Order = BehaviorOrder.Validation)]
public sealed class ValidatedAttribute : Attribute;

/// <summary>
/// Validates a request's data annotations. <see cref="ValidatedAttribute"/> adds this behavior to a chain.
/// </summary>
/// <remarks>
/// <para>
/// The behavior checks the annotations on properties, positional record parameters and the class, and calls
/// <see cref="System.ComponentModel.DataAnnotations.IValidatableObject"/>. It also validates the objects in the
/// request's properties, lists, dictionaries and tuples, using their run-time types. <see cref="CatgaError.Details"/>
/// contains the errors for each field. Validation stops after 100 errors. Rules can be asynchronous, and can get the
/// services of the sender's scope from their validation context.
/// </para>
/// <para>
/// Annotations are read once per type, and circular references are allowed. A request is rejected if its objects or
/// lists are nested more than 500 levels deep. An object that a getter creates on every call is validated, but the
/// objects that it creates in turn are not, because that sequence could be infinite.
/// </para>
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public sealed class ValidationBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>, IMayUseScope
{
    private readonly ConcurrentDictionary<Type, AnnotatedType> _types;
    private readonly IServiceProvider? _services;

    /// <summary>Creates the behavior.</summary>
    public ValidationBehavior()
        : this([], services: null)
    {
    }

    private ValidationBehavior(ConcurrentDictionary<Type, AnnotatedType> types, IServiceProvider? services)
    {
        _types = types;
        _services = services;
    }

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        RequestGraphValidator.Start(request!, _types, _services) is { } validator
            ? FinishAsync(validator, request, next, cancellationToken)
            : next.InvokeAsync(request, cancellationToken);

    bool IMayUseScope.NeedsScope(Type message) => AnnotationDetector.MayHaveCustomRules(message);

    object IMayUseScope.CreateFor(IServiceProvider services) =>
        new ValidationBehavior<TRequest, TResponse>(_types, services);

    private static async ValueTask<CatgaResult<TResponse>> FinishAsync<TNext>(
        RequestGraphValidator validator, TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        await validator.FinishAsync(cancellationToken).ConfigureAwait(false)
            ?? await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
}
