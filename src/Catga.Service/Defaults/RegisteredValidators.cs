using System.Reflection;
using System.Runtime.CompilerServices;
using Catga.Dispatch;

namespace Catga.Service.Defaults;

/// <summary>Runs the FluentValidation validators that the application registers, but does not run itself.</summary>
/// <remarks>It uses reflection, so that a service does not depend on a version of FluentValidation.</remarks>
internal sealed class RegisteredValidators(RouteCatalog catalog)
{
    private const int MaxErrors = 100;

    private readonly Dictionary<Type, Type> _serviceByRequest =
        ListValidators(catalog.Services).Distinct().ToDictionary(service => service.GenericTypeArguments[0]);

    internal static void AddTo(IServiceCollection services)
    {
        RouteCatalog catalog = RouteCatalog.Of(services);
        services.AddSingleton<RegisteredValidators>();
        foreach (Type behavior in (Type[])[typeof(Validate<,>), typeof(ValidateStream<,>)])
        {
            catalog.Add(new OpenBehavior(behavior, ServiceLifetime.Scoped, BuiltInBehaviors.Validation)
            {
                DependsOnChain = true,
                Applies = route => ExistFor(services, route.MessageType) && !AreLeftToApplication(catalog, route),
            });
        }
    }

    internal static bool ExistFor(IServiceCollection services, Type request) =>
        ListValidators(services).Any(service => service.GenericTypeArguments[0] == request);

    private static IEnumerable<Type> ListValidators(IServiceCollection services) => services
        .Select(service => service.ServiceType)
        .Where(IsValidator);

    private static bool IsValidator(Type service) =>
        service.IsConstructedGenericType
        && service.GetGenericTypeDefinition().FullName == "FluentValidation.IValidator`1";

    /// <summary>Whether the handler has opted out, or it or a behavior injects a validator of the request.</summary>
    private static bool AreLeftToApplication(RouteCatalog catalog, HandlerRoute route) => route.IsInternal
        || catalog.HandlersOf(route).First().Find<NotValidatedAttribute>() is not null
        || catalog.HandlersOf(route).Concat(catalog.BehaviorsOf(route, declaredOnly: true))
            .SelectMany(part => part.Needs)
            .SelectMany(need => need.GenericTypeArguments.Append(need))
            .Any(need => IsValidator(need) && need.GenericTypeArguments[0] == route.MessageType);

    private async ValueTask<CatgaError?> RunAsync<TRequest>(
        IServiceProvider services, TRequest request, CancellationToken cancellationToken)
    {
        Type service = _serviceByRequest[typeof(TRequest)];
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

    private sealed class Validate<TRequest, TResponse>(RegisteredValidators validators, IServiceProvider services)
        : IPipelineBehavior<TRequest, TResponse>
    {
        public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
            TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse> =>
            await validators.RunAsync(services, request, cancellationToken).ConfigureAwait(false)
                ?? await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private sealed class ValidateStream<TRequest, TItem>(RegisteredValidators validators, IServiceProvider services)
        : IStreamPipelineBehavior<TRequest, TItem>
    {
        public async IAsyncEnumerable<TItem> HandleAsync<TNext>(
            TRequest request, TNext next, [EnumeratorCancellation] CancellationToken cancellationToken)
            where TNext : struct, IStreamNext<TRequest, TItem>
        {
            if (await validators.RunAsync(services, request, cancellationToken).ConfigureAwait(false) is { } error)
                throw new CatgaException(error);

            await foreach (TItem item in next.Invoke(request, cancellationToken).ConfigureAwait(false))
                yield return item;
        }
    }
}
