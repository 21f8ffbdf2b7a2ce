using System.Text.Json.Serialization;
using Catga.Jobs;

namespace Catga.Service;

/// <summary>The response body of a status endpoint from <c>MapBackground</c>.</summary>
/// <typeparam name="TResponse">
/// The response type. For a result type, it is the nullable type of the body that <c>MapPost</c> would return.
/// </typeparam>
/// <param name="State">
/// <c>waiting</c>, <c>running</c>, <c>succeeded</c>, <c>failed</c> or <c>canceled</c>. The last three are final.
/// </param>
/// <param name="Progress">What the running handler last reported; null if it has not reported anything.</param>
/// <param name="Result">The response of the handler. It is valid only after a success without an error.</param>
/// <param name="Error">Why a run that has ended has no result; otherwise null.</param>
public sealed record BackgroundStatus<TResponse>(
    string State, RunProgress? Progress, TResponse? Result, CatgaError? Error)
{
    /// <summary>Why the last attempt failed, while the run waits for a retry or is being retried.</summary>
    /// <remarks>
    /// It is also null after an operator retries a failed run, and if the process ended during the last attempt.
    /// </remarks>
    /// <value>Null, and omitted from the JSON, before the first failure and after the run has ended.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CatgaError? LastError { get; init; }
}
