using FluentValidation;

namespace Catga.FluentValidation;

/// <summary>
/// Runs a request's registered validators before it is handled or forwarded. Catga rejects an invalid request with
/// <see cref="CatgaErrorCodes.Invalid"/>. On an assembly, the attribute applies to all handlers.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(FluentValidationBehavior<,>), Order = BehaviorOrder.Validation)]
public sealed class FluentValidatedAttribute : Attribute;

/// <summary>
/// Runs a request's validators. <see cref="FluentValidatedAttribute"/> adds this behavior to a chain.
/// </summary>
/// <remarks>
/// All validators run sequentially, and <see cref="CatgaError.Details"/> contains the errors for each field. Validation
/// stops after 100 errors. A request without validators passes straight through.
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="validators">The validators that are registered as <c>IValidator&lt;TRequest&gt;</c>.</param>
public sealed class FluentValidationBehavior<TRequest, TResponse>(IEnumerable<IValidator<TRequest>> validators)
    : IPipelineBehavior<TRequest, TResponse>
{
    private readonly IValidator<TRequest>[] _validators = [.. validators];

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        _validators.Length == 0
            ? next.InvokeAsync(request, cancellationToken)
            : ValidateAsync(request, next, cancellationToken);

    private async ValueTask<CatgaResult<TResponse>> ValidateAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        await ValidatorRunner.RunAsync(_validators, request, cancellationToken).ConfigureAwait(false) is { } error
            ? error
            : await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
}
