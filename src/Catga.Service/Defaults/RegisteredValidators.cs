using System.Reflection;
using System.Runtime.CompilerServices;
using Catga.Dispatch;

namespace Catga.Service.Defaults;

/// <summary>Runs the FluentValidation validators that the application registers, but does not run itself.</summary>
/// <remarks>It uses reflection, so that a service does not depend on a version of FluentValidation.</remarks>
internal static class RegisteredValidators
{
    private const int MaxErrors = 100;

    private static readonly Type? Validator = Type.GetType("FluentValidation.IValidator`1, FluentValidation");

    internal static void AddTo(IServiceCollection services)
    {
        RouteCatalog catalog = RouteCatalog.Of(services);
        foreach (Type behavior in Validator is null ? [] : (Type[])[typeof(Validate<,>), typeof(ValidateStream<,>)])
        {
            catalog.Add(new OpenBehavior(behavior, ServiceLifetime.Scoped, BehaviorOrder.Validation)
            {
                DependsOnChain = true,
                Applies = route => Validator!.MakeGenericType(route.MessageType) is var validator
                    && services.Any(service => service.ServiceType == validator)
                    && new MissingValidationCheck(catalog).LacksValidators(route, declaredOnly: true),
            });
        }
    }

    private static async ValueTask<CatgaError?> RunAsync<TRequest>(
        IServiceProvider services, TRequest request, CancellationToken cancellationToken)
    {
        Type service = Validator!.MakeGenericType(typeof(TRequest));
        List<object> failures = [];
        foreach (object? validator in services.GetServices(service))
        {
            var validation = (Task)service.GetMethod("ValidateAsync")!.Invoke(
                validator, BindingFlags.DoNotWrapExceptions, binder: null, [request, cancellationToken],
                culture: null)!;
            await validation.ConfigureAwait(false);
            failures.AddRange(Read<IEnumerable<object>>(Read<object>(validation, "Result"), "Errors"));
        }

        // A rule for the whole request has no property, so the name of the request is used instead.
        return failures.Count == 0 ? null : CatgaError.Invalid(failures.Take(MaxErrors)
            .GroupBy(each => Read<string?>(each, "PropertyName") is [_, ..] name ? name : typeof(TRequest).Name)
            .ToDictionary(
                field => field.Key,
                IReadOnlyList<string> (field) => [.. field.Select(each => Read<string>(each, "ErrorMessage"))]));
    }

    private static T Read<T>(object source, string name) => (T)source.GetType().GetProperty(name)!.GetValue(source)!;

    private sealed class Validate<TRequest, TResponse>(IServiceProvider services)
        : IPipelineBehavior<TRequest, TResponse>
    {
        public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
            TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse> =>
            await RunAsync(services, request, cancellationToken).ConfigureAwait(false)
                ?? await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private sealed class ValidateStream<TRequest, TItem>(IServiceProvider services)
        : IStreamPipelineBehavior<TRequest, TItem>
    {
        public async IAsyncEnumerable<TItem> HandleAsync<TNext>(
            TRequest request, TNext next, [EnumeratorCancellation] CancellationToken cancellationToken)
            where TNext : struct, IStreamNext<TRequest, TItem>
        {
            if (await RunAsync(services, request, cancellationToken).ConfigureAwait(false) is { } error)
                throw new CatgaException(error);

            await foreach (TItem item in next.Invoke(request, cancellationToken).ConfigureAwait(false))
                yield return item;
        }
    }
}
