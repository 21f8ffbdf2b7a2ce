using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc.Formatters;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace OrderSystem.Http;

/// <summary>Configures JSON, the size of requests, and ProblemDetails for errors.</summary>
internal static class HttpSetup
{
    // More than enough for a hundred items.
    private const int LargestBodyBytes = 64 * 1024;

    public static void AddShopHttp(this IServiceCollection services)
    {
        services.ConfigureHttpJsonOptions(options =>
        {
            options.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
            options.SerializerOptions.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.CamelCase));
        });
        services.Configure<KestrelServerOptions>(options => options.Limits.MaxRequestBodySize = LargestBodyBytes);

        services.AddProblemDetails(options => options.CustomizeProblemDetails = Explain);
    }

    /// <summary>Without this check, a minimal API returns 500 for a charset that is unknown or in quotes.</summary>
    public static void UseCharsetCheck(this IApplicationBuilder app) =>
        app.Use((context, next) =>
        {
            if (context.Request.GetTypedHeaders().ContentType is not { Charset.HasValue: true } type)
                return next(context);

            type.Encoding = MediaType.GetEncoding(type.ToString());
            context.Request.ContentType = type.ToString();
            return type.Encoding is null
                ? Results.StatusCode(StatusCodes.Status415UnsupportedMediaType).ExecuteAsync(context)
                : next(context);
        });

    /// <summary>Adds an explanation to errors that occur before an endpoint is called.</summary>
    private static void Explain(ProblemDetailsContext context)
    {
        HttpRequest request = context.HttpContext.Request;
        context.ProblemDetails.Detail ??= context.ProblemDetails.Status switch
        {
            StatusCodes.Status404NotFound => $"There is nothing at {request.Path}.",
            StatusCodes.Status405MethodNotAllowed => $"{request.Path} does not take {request.Method}.",
            StatusCodes.Status413PayloadTooLarge => $"The body may have {LargestBodyBytes} bytes at most.",
            StatusCodes.Status415UnsupportedMediaType =>
                "The body must be JSON, sent with the header Content-Type: application/json.",
            _ => null,
        };
    }
}
