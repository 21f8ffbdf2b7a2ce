using Microsoft.AspNetCore.Http.Metadata;

namespace Catga.AspNetCore.Binding;

/// <summary>Tells a client which content type to send.</summary>
internal static class ContentTypeError
{
    internal const string Json = "application/json";
    internal const string MultipartForm = "multipart/form-data";
    internal const string UrlEncodedForm = "application/x-www-form-urlencoded";

    /// <summary>Creates the exception for status 415. Types that the endpoint declares take precedence.</summary>
    internal static BadHttpRequestException Of(HttpContext context, params IReadOnlyList<string> readable) => new(
        Explain(context.Request, TypesOf(context.GetEndpoint()) is [_, ..] declared ? declared : readable),
        StatusCodes.Status415UnsupportedMediaType);

    internal static BadHttpRequestException UnsupportedCharset(HttpContext context) => new(
        $"The charset in the Content-Type '{SentType(context.Request)}' is not supported. Send the body in UTF-8, with "
        + "charset=utf-8 or without a charset.",
        StatusCodes.Status415UnsupportedMediaType);

    internal static IReadOnlyList<string> TypesOf(Endpoint? endpoint) =>
        endpoint?.Metadata.GetMetadata<IAcceptsMetadata>()?.ContentTypes ?? [];

    internal static string Explain(HttpRequest request, IEnumerable<string> accepted) =>
        (string.IsNullOrEmpty(request.ContentType)
            ? "The request has no Content-Type header."
            : $"The Content-Type '{SentType(request)}' is not supported.")
        + $" Send the body with Content-Type: {string.Join(" or ", accepted)}.";

    private static string SentType(HttpRequest request) => BindingErrorFactory.Shorten(request.ContentType ?? "");
}
