using System.Text;
using System.Text.Json;
using Catga.AspNetCore.Binding;
using Catga.Settings;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection.Extensions;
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
        services.AddProblemDetails();
        services.AddExceptionHandler<CatgaExceptionHandler>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, UserIsolationStartupFilter>());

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
        if (ErrorOf(exception) is { } error)
        {
            await error.ToHttpResult().ExecuteAsync(httpContext).ConfigureAwait(false);
            return true;
        }

        if (exception is not BadHttpRequestException { StatusCode: int status })
            return false;

        httpContext.Response.StatusCode = status;
        return await problems
            .TryWriteAsync(new ProblemDetailsContext
            {
                HttpContext = httpContext,
                ProblemDetails = { Status = status },
                Exception = exception,
            })
            .ConfigureAwait(false);
    }

    private static CatgaError? ErrorOf(Exception exception) => exception switch
    {
        CatgaException { Error: var error } => error,
        BadHttpRequestException { InnerException: CatgaException { Error: var error } } => error,
        BadHttpRequestException { StatusCode: StatusCodes.Status400BadRequest, InnerException: JsonException json } =>
            BindingErrorFactory.Explain(json),

        // The message of ASP.NET Core is understandable for a wrong parameter, but not for a missing body.
        BadHttpRequestException { StatusCode: StatusCodes.Status400BadRequest, Message: var message } =>
            CatgaError.Invalid(message.Contains("body", StringComparison.OrdinalIgnoreCase)
                ? BindingErrorFactory.NoBody
                : message),
        _ => null,
    };
}
