using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.ResultTypes;
using Catga.Startup;

namespace Catga.AspNetCore;

/// <summary>Converts the results of a request to HTTP responses, even if its response is a result type.</summary>
internal sealed class HttpResponseMapper<TResponse>
{
    private readonly Type? _request;
    private readonly RecognizeResultTypeAttribute? _choice;
    private readonly ResultType? _kind = ResultType.For<TResponse>.Type;

    /// <summary>Creates the rules for a request type, which is null if it is not known.</summary>
    internal HttpResponseMapper(Type? request)
    {
        _request = request;
        _choice = ResultType.FindAttribute(request);
        _kind = WantsWholeObject(_choice) || _kind is HttpResult ? null : _kind;
    }

    internal static HttpResponseMapper<TResponse> Default { get; } = new(request: null);

    /// <summary>Logs the warnings of a mapped endpoint; null for other callers.</summary>
    internal RuntimeWarnings? RuntimeWarnings { get; init; }

    /// <summary>The type of a success. A union whose cases are all plain values describes them itself.</summary>
    internal Type BodyType =>
        _kind is null || (_kind is UnionResult union && union.Cases.SequenceEqual(union.UnknownCases))
            ? typeof(TResponse)
            : _kind.ValueType;

    private bool IsDetailed => _choice is { Http: ResultTypeHttpMode.Detailed };

    internal static bool WantsWholeObject(RecognizeResultTypeAttribute? choice) =>
        choice is { IsRecognized: false } or { Http: ResultTypeHttpMode.WholeObject };

    /// <summary>Warns if the application has not chosen how a mapped endpoint returns its result type.</summary>
    internal void WarnOfDefaults(JsonSerializerOptions json)
    {
        if (_kind is not null && _choice is null && HasConverter(json))
        {
            RuntimeWarnings?.Warn(
                WarningCode.ResultConverterIgnored,
                $"The endpoint of {TypeNames.Of(_request!)} does not use the JSON converter of its result type. To "
                + "use the converter, add [RecognizeResultType(Http = ResultTypeHttpMode.WholeObject)] to the request "
                + "or its assembly. To return the value or problem details, use [RecognizeResultType].");
        }
    }

    /// <summary>Returns the body for a success, which is <see cref="Unit"/> if there is none.</summary>
    internal object? BodyOf(TResponse response) =>
        _kind is not null && response is not null ? _kind.ValueOf(response) : response;

    internal IResult Convert(CatgaResult<TResponse> result)
    {
        if (!result.TryGetValue(out TResponse? response, out CatgaError? error))
            return error.ToHttpResult();
        if (_kind is null && response is IResultType derived and not IResult && !WantsWholeObject(_choice))
            return derived.ToError()?.ToHttpResult() ?? Answer(response);
        if (_kind is null || response is null)
            return Answer(response);
        if (_kind is OneOfResult { IsDeclared: false } && BodyOf(response) is IResult own and not IResultType)
            return own;
        if (_kind.FindError(response) is { } failure)
            return RespondToFailure(response, failure);

        object? value = BodyOf(response);
        return (_kind is ArdalisResult ? FindOwnStatus(response, value) : null) ?? Answer(value);
    }

    private static IResult Answer<T>(T value) =>
        value is Unit ? TypedResults.NoContent() : value as IResult ?? TypedResults.Ok(value);

    private static bool HasConverter(JsonSerializerOptions json) =>
        AttributeReader.Find<JsonConverterAttribute>(typeof(TResponse)) is not null
        || json.Converters.Any(converter => converter.CanConvert(typeof(TResponse)));

    private IResult RespondToFailure(TResponse response, CatgaError failure) =>
        _request is null ? new ResultTypeFailureResponse<TResponse>(response, failure)
        : IsDetailed && _kind is ErrorOrResult ? failure.ToProblem(ErrorOrResult.CodesOf(response!))
        : failure.ToHttpResult();

    private static IResult? FindOwnStatus(object response, object? value)
    {
        string status = $"{ResultType.Read(response, "Status")}";
        if (status is not "Created" && (status is not "NoContent" || value is Unit))
            return null;

        string? location = ResultType.Read(response, "Location") as string;
        return status is "NoContent" ? TypedResults.NoContent()
            : value is Unit ? TypedResults.Created(location) : TypedResults.Created(location, value);
    }
}
