using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Catga.Dispatch;

namespace Catga.Behaviors;

/// <summary>
/// Validates a stream request's data annotations before its handler runs. If the request is invalid, the stream throws
/// a <see cref="CatgaException"/> with <see cref="CatgaErrorCodes.Invalid"/> instead of its first item. On an assembly,
/// the attribute applies to all stream handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(ValidatedStreamBehavior<,>), Order = BehaviorOrder.Validation)]
public sealed class ValidatedStreamAttribute : Attribute;

/// <summary>
/// Validates a stream request like <see cref="ValidationBehavior{TRequest, TResponse}"/>.
/// <see cref="ValidatedStreamAttribute"/> adds this behavior to a chain.
/// </summary>
/// <typeparam name="TRequest">The type of the stream request.</typeparam>
/// <typeparam name="TItem">The type of the items.</typeparam>
public sealed class ValidatedStreamBehavior<TRequest, TItem> : IStreamPipelineBehavior<TRequest, TItem>, IMayUseScope
{
    private readonly ConcurrentDictionary<Type, AnnotatedType> _types;
    private readonly IServiceProvider? _services;

    /// <summary>Creates the behavior.</summary>
    public ValidatedStreamBehavior()
        : this([], services: null)
    {
    }

    private ValidatedStreamBehavior(ConcurrentDictionary<Type, AnnotatedType> types, IServiceProvider? services)
    {
        _types = types;
        _services = services;
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<TItem> HandleAsync<TNext>(
        TRequest request, TNext next, [EnumeratorCancellation] CancellationToken cancellationToken)
        where TNext : struct, IStreamNext<TRequest, TItem>
    {
        if (RequestGraphValidator.Start(request!, _types, _services) is { } validator
            && await validator.FinishAsync(cancellationToken).ConfigureAwait(false) is { } error)
        {
            throw new CatgaException(error);
        }

        await foreach (TItem item in next.Invoke(request, cancellationToken).ConfigureAwait(false))
            yield return item;
    }

    bool IMayUseScope.NeedsScope(Type message) => AnnotationDetector.MayHaveCustomRules(message);

    object IMayUseScope.CreateFor(IServiceProvider services) =>
        new ValidatedStreamBehavior<TRequest, TItem>(_types, services);
}
