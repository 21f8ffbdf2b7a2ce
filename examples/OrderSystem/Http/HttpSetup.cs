using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Net.Http.Headers;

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

    public static void UseCharsetCheck(this IApplicationBuilder app) =>
        app.Use((context, next) =>
        {
            if (HasKnownEncoding(context.Request))
                return next(context);
            context.Response.StatusCode = StatusCodes.Status415UnsupportedMediaType;
            return Task.CompletedTask;
        });

    /// <summary>
    /// Without this check, ASP.NET Core returns 500 for a body in an unknown encoding, although the client made the
    /// mistake. It also does not accept quotes around the name of the encoding, which are allowed.
    /// </summary>
    private static bool HasKnownEncoding(HttpRequest request)
    {
        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out MediaTypeHeaderValue? type)
            || !type.Charset.HasValue)
            return true;

        try
        {
            type.Charset = Encoding.GetEncoding(HeaderUtilities.RemoveQuotes(type.Charset).ToString()).WebName;
            request.ContentType = type.ToString();
            return true;
        }
        catch (Exception unknown) when (unknown is ArgumentException or NotSupportedException)
        {
            return false;
        }
    }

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
