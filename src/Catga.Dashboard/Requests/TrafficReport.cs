using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.Dashboard.Requests;

/// <summary>A node's request statistics. Other versions read it too, so members can only be added.</summary>
/// <param name="All">The durations of all requests since the node started.</param>
/// <param name="Forwarded">Those of them that another node has forwarded to this one. They are not part of All.</param>
internal sealed record TrafficReport(IReadOnlyDictionary<int, long> All, IReadOnlyDictionary<int, long> Forwarded)
{
    public const string Name = "dashboard.traffic.v1";
}

/// <summary>The requests with one name in the last hour.</summary>
/// <param name="Name">The name of the request.</param>
/// <param name="Failed">How many of them have failed.</param>
/// <param name="Durations">The durations of all of them, as <see cref="Requests.Durations.Read"/> returns them.</param>
/// <param name="Failures">The last failures, oldest first.</param>
internal sealed record RequestFigures(
    string Name, long Failed, IReadOnlyDictionary<int, long> Durations, IReadOnlyList<FailedRequest> Failures)
{
    public const string ReportName = "dashboard.requests.v1";
}

/// <summary>A request that has failed. The code is an error code or an exception type.</summary>
internal sealed record FailedRequest(DateTimeOffset At, string Code, string Message);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(TrafficReport))]
[JsonSerializable(typeof(IReadOnlyList<RequestFigures>))]
internal sealed partial class RequestReportJson : JsonSerializerContext;
