using System.Text.Json.Nodes;

namespace Catga.Jobs.Tests.Commands.Origins;

/// <summary>What an origin knows after the first attempt of a command.</summary>
internal sealed record Outcome
{
    /// <summary>The error as "code: message", an exception, or the error of a run or message; null after a success.</summary>
    internal string? Failure { get; init; }

    internal string? Code => Failure?.Split(':')[0];

    /// <summary>The error, if the origin gets one.</summary>
    internal CatgaError? Error { get; init; }

    internal object? Response { get; init; }

    /// <summary>The HTTP status of the POST.</summary>
    internal int? Status { get; init; }

    /// <summary>The body of the HTTP response, or of the status endpoint.</summary>
    internal JsonNode? Body { get; init; }

    internal JobRun? Run { get; init; }

    /// <summary>Whether a run or an outbox message waits for another attempt.</summary>
    internal bool IsRetried { get; init; }

    internal static Outcome Of(CatgaError error) => new() { Failure = error.ToString(), Error = error };

    internal static Outcome Of<T>(CatgaResult<T> result) => result.IsSuccess ? new() { Response = result.Value } : Of(result.Error);
}
