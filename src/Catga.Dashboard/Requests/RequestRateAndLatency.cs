namespace Catga.Dashboard.Requests;

/// <summary>Request statistics for a short interval.</summary>
/// <param name="PerSecond">The number of requests per second.</param>
/// <param name="MedianMilliseconds">The median duration; null if there are no requests.</param>
/// <param name="SlowestMilliseconds">The 99th percentile of the durations; null if there are no requests.</param>
internal sealed record RequestRateAndLatency(double PerSecond, double? MedianMilliseconds, double? SlowestMilliseconds)
{
    public static RequestRateAndLatency Of(Durations durations, double seconds) => new(
        durations.Count / seconds, durations.FindMilliseconds(0.5), durations.FindMilliseconds(0.99));
}

/// <summary>
/// The requests of the last hour that have the same name, on all nodes. <paramref name="SlowestMilliseconds"/> is the
/// 99th percentile of the durations, and <paramref name="Errors"/> has the last failures, newest first.
/// </summary>
internal sealed record RequestStatisticsByName(
    string Name, long Count, long Failed, double? MedianMilliseconds, double? SlowestMilliseconds,
    IReadOnlyList<RequestError> Errors);

/// <summary>Why a request has failed, as a node reports it. The code is an error code or an exception type.</summary>
internal sealed record RequestError(DateTimeOffset At, string Node, string Code, string Message);
