using Catga.ResultTypes;

namespace Catga.AspNetCore;

/// <summary>Converts the results of a request to HTTP responses, also if its response is a result type.</summary>
internal sealed class ResponseRules<TResponse>
{
    private readonly ResultType? _kind = ResultType.For<TResponse>.Type;
    private readonly bool _unwraps;

    /// <summary>Creates the rules.</summary>
    /// <param name="request">The type of the request; null if it is not known.</param>
    internal ResponseRules(Type? request)
    {
        bool? choice = _kind is null ? false : ResultType.FindChoice(request);
        _kind = choice == false ? null : _kind;

        // Clients may read the JSON that a library's own class has.
        _unwraps = choice ?? _kind is not { HasOwnJson: true, IsDeclared: false };
        if (_kind is not null && !_unwraps)
        {
            Warning = $"Mapped endpoints answer a failure of {typeof(TResponse).Namespace} with problem details, and a "
                + "success with the whole object. To answer only its value, add [assembly: RecognizeResultType] to the "
                + "project of the requests. With the argument false, failures get 200 and the whole object too.";
        }
    }

    internal static ResponseRules<TResponse> Default { get; } = new(request: null);

    internal Type BodyType => _unwraps ? _kind!.ValueType : typeof(TResponse);

    internal string? Warning { get; }

    internal IResult Convert(CatgaResult<TResponse> result) =>
        (result.Error ?? _kind?.FindError(result.Value))?.ToHttpResult()
        ?? (_unwraps && result.Value is { } whole ? Answer(_kind!.ValueOf(whole)) : Answer(result.Value));

    private static IResult Answer<T>(T value) => value is Unit ? TypedResults.NoContent() : TypedResults.Ok(value);
}
