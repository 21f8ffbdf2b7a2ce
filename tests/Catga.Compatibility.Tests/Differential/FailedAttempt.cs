namespace Catga.Compatibility.Tests.Differential;

/// <summary>A call of a handler that returned an error or threw an exception.</summary>
/// <param name="Path">The path of the attempt, as in <see cref="Observation.Attempt"/>.</param>
/// <param name="Pipeline">The behaviors above the handler.</param>
/// <param name="IsNested">Whether another handler sent the command.</param>
/// <param name="Ending">How the attempt ended.</param>
/// <param name="Exception">The exception, if the handler threw one.</param>
/// <param name="IsCanceled">Whether the token was canceled when the attempt ended.</param>
public sealed record FailedAttempt(
    string Path, Pipeline Pipeline, bool IsNested, Ending Ending, Exception? Exception, bool IsCanceled);
