using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.AspNetCore.Binding;
using Catga.Inbox;
using Catga.Settings;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.Extensions.DependencyInjection.Extensions;
using JsonOptions = Microsoft.AspNetCore.Http.Json.JsonOptions;
using KestrelServerOptions = Microsoft.AspNetCore.Server.Kestrel.Core.KestrelServerOptions;

namespace Catga.AspNetCore;

/// <summary>Registers the exception handler that converts exceptions to HTTP responses.</summary>
public static class ExceptionHandlerExtensions
{
    /// <summary>
    /// Converts a <see cref="CatgaException"/> to a response with its error, and explains why an unreadable request
    /// body was rejected. Also call <c>app.UseExceptionHandler()</c>.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddCatgaExceptionHandler(this IServiceCollection services)
    {
        SettingsSection.AddTo<CatgaHttpOptions>(services, "Http");
        SenderAuthorization.AddTo(services);
        services.AddProblemDetails();
        services.AddExceptionHandler<CatgaExceptionHandler>();
        services.AddHttpContextAccessor().TryAddSingleton<IRequestUser, RequestUser>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, UserIsolationStartupFilter>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, UnsupportedContentTypePolicy>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<MatcherPolicy, UnsupportedContentTypePolicy>());

        // With UseStatusCodePages(), the application writes the 415 response. Its own explanation takes precedence.
        services.PostConfigure<ProblemDetailsOptions>(static options => options.CustomizeProblemDetails += problem =>
            problem.ProblemDetails.Detail ??= UnsupportedContentTypePolicy.FindExplanation(problem.HttpContext));

        // Without this option, ASP.NET Core rejects an unreadable request itself, without giving a reason.
        services.Configure<RouteHandlerOptions>(static options => options.ThrowOnBadRequest = true);

        // By default, Kestrel rejects a non-UTF-8 header before the application can explain the problem.
        services.AddOptions<KestrelServerOptions>().PostConfigure<IOptions<CatgaHttpOptions>>(static (server, http) =>
        {
            Func<string, Encoding?> others = server.RequestHeaderEncodingSelector;
            server.RequestHeaderEncodingSelector = header =>
                others(header) ?? (IsIdempotencyHeader(header, http.Value) ? Encoding.Latin1 : null);
        });
        return services;
    }

    private static bool IsIdempotencyHeader(string header, CatgaHttpOptions options) =>
        header.Equals(options.IdempotencyHeader, StringComparison.OrdinalIgnoreCase);
}

internal sealed class CatgaExceptionHandler(IProblemDetailsService problems) : IExceptionHandler
{
    public async ValueTask<bool> TryHandleAsync(
        HttpContext httpContext, Exception exception, CancellationToken cancellationToken)
    {
        if (ErrorOf(exception, httpContext) is { } error)
        {
            await error.ToHttpResult().ExecuteAsync(httpContext).ConfigureAwait(false);
            return true;
        }

        if (exception is not BadHttpRequestException { StatusCode: int status })
            return false;

        bool isExplained = status == StatusCodes.Status415UnsupportedMediaType
            && MetadataOf(httpContext).GetMetadata<EndpointRequestPipeline>() is not null;
        httpContext.Response.StatusCode = status;
        ProblemDetailsContext problem = new()
        {
            HttpContext = httpContext,
            ProblemDetails = { Status = status, Detail = isExplained ? exception.Message : null },
            Exception = exception,
        };
        if (await problems.TryWriteAsync(problem).ConfigureAwait(false))
            return true;

        // The service writes nothing for a client that does not accept JSON, so write the problem here.
        if (isExplained)
            await TypedResults.Problem(problem.ProblemDetails).ExecuteAsync(httpContext).ConfigureAwait(false);
        return isExplained;
    }

    private static CatgaError? ErrorOf(Exception exception, HttpContext context) => exception switch
    {
        CatgaException { Error: var error } => error,
        BadHttpRequestException { InnerException: CatgaException { Error: var error } } => error,
        BadHttpRequestException { StatusCode: StatusCodes.Status400BadRequest, InnerException: JsonException json } =>
            BindingErrorFactory.Explain(json, FindBodyType(context)),

        // The message of ASP.NET Core is understandable for a wrong parameter, but not for a missing body.
        BadHttpRequestException { StatusCode: StatusCodes.Status400BadRequest, Message: var message } =>
            CatgaError.Invalid(message.Contains("body", StringComparison.OrdinalIgnoreCase)
                ? BindingErrorFactory.NoBody
                : message),
        _ => Failures.FindUnavailable(exception),
    };

    /// <summary>Finds the type that a minimal API endpoint reads from the body.</summary>
    private static JsonTypeInfo? FindBodyType(HttpContext context)
    {
        // Accepts<T>() can declare a type that the endpoint does not read.
        EndpointMetadataCollection metadata = MetadataOf(context);
        Type? body = metadata.OfType<IAcceptsMetadata>().Select(accepts => accepts.RequestType).FirstOrDefault(type =>
            metadata.OfType<IParameterBindingMetadata>().Any(each => each.ParameterInfo.ParameterType == type));
        return body is not null && context.RequestServices.GetRequiredService<IOptions<JsonOptions>>().Value
            .SerializerOptions.TryGetTypeInfo(body, out JsonTypeInfo? contract)
            ? contract
            : null;
    }

    private static EndpointMetadataCollection MetadataOf(HttpContext context) =>
        context.Features.Get<IExceptionHandlerFeature>()?.Endpoint?.Metadata ?? EndpointMetadataCollection.Empty;
}
