using System.Runtime.CompilerServices;
using FluentValidation;

namespace Catga.FluentValidation;

/// <summary>
/// Runs a stream request's registered validators before its handler. If the request is invalid, the stream throws a
/// <see cref="CatgaException"/> with <see cref="CatgaErrorCodes.Invalid"/> instead of its first item. On an assembly,
/// the attribute applies to all stream handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(FluentValidatedStreamBehavior<,>), Order = BehaviorOrder.Validation)]
public sealed class FluentValidatedStreamAttribute : Attribute;

/// <summary>
/// Runs a stream request's validators like <see cref="FluentValidationBehavior{TRequest, TResponse}"/>.
/// <see cref="FluentValidatedStreamAttribute"/> adds this behavior to a chain.
/// </summary>
/// <typeparam name="TRequest">The type of the stream request.</typeparam>
/// <typeparam name="TItem">The type of the items.</typeparam>
/// <param name="validators">The validators that are registered as <c>IValidator&lt;TRequest&gt;</c>.</param>
public sealed class FluentValidatedStreamBehavior<TRequest, TItem>(IEnumerable<IValidator<TRequest>> validators)
    : IStreamPipelineBehavior<TRequest, TItem>
{
    private readonly IValidator<TRequest>[] _validators = [.. validators];

    /// <inheritdoc/>
    public async IAsyncEnumerable<TItem> HandleAsync<TNext>(
        TRequest request, TNext next, [EnumeratorCancellation] CancellationToken cancellationToken)
        where TNext : struct, IStreamNext<TRequest, TItem>
    {
        if (await ValidatorRunner.RunAsync(_validators, request, cancellationToken).ConfigureAwait(false) is { } error)
            throw new CatgaException(error);

        await foreach (TItem item in next.Invoke(request, cancellationToken).ConfigureAwait(false))
            yield return item;
    }
}
