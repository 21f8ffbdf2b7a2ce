using System.Globalization;

namespace Catga.ResultTypes;

/// <summary>The results of ASP.NET Core. A status from 400 is a failure.</summary>
internal sealed class HttpResult(Type type) : ResultType(type)
{
    private const int FirstClientError = 400;
    private const int FirstServerError = 500;

    private readonly Type _type = type;

    internal override Type ValueType => _type;

    protected override CatgaError? ReadError(object result) => result.GetType().Name switch
    {
        // The authentication scheme chooses the status of these two.
        "ChallengeHttpResult" => Create(CatgaErrorCodes.Unauthorized, []),
        "ForbidHttpResult" => Create(CatgaErrorCodes.Forbidden, []),
        var name when name.StartsWith("Results`", StringComparison.Ordinal) => FindError(Read(result, "Result")),
        _ when Read(result, "StatusCode") is int status and >= FirstClientError => new(
            status >= FirstServerError ? CatgaErrorCodes.HandlerFailed : CatgaErrorCodes.Refused,
            string.Create(CultureInfo.InvariantCulture, $"The handler returned the status {status}.")),
        _ => null,
    };
}
