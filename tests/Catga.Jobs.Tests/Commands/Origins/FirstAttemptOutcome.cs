using System.Text.Json.Nodes;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>The outcome of a command's first attempt, as its origin sees it.</summary>
internal sealed record FirstAttemptOutcome
{
    /// <summary>The error as "code: message", an exception, or the error of a run or message; null after a success.</summary>
    public string? Failure { get; init; }

    public string? Code => Failure?.Split(':')[0];

    /// <summary>The error, if the origin gets one.</summary>
    public CatgaError? Error { get; init; }

    public object? Response { get; init; }

    /// <summary>The HTTP status of the POST.</summary>
    public int? Status { get; init; }

    /// <summary>The body of the HTTP response, or of the status endpoint.</summary>
    public JsonNode? Body { get; init; }

    public JobRun? Run { get; init; }

    /// <summary>Whether a run or an outbox message waits for another attempt.</summary>
    public bool IsRetried { get; init; }

    internal static FirstAttemptOutcome Of(CatgaError error) => new() { Failure = error.ToString(), Error = error };

    internal static FirstAttemptOutcome Of<T>(CatgaResult<T> result) => result.IsSuccess ? new() { Response = result.Value } : Of(result.Error);
}
