using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Catga.Jobs;
using Catga.TestKit.Waiting;

namespace Catga.Compatibility.Tests.Releases.Nodes;

/// <summary>A request to a program of a release, and its response.</summary>
/// <param name="Method">The method, such as <c>POST</c>.</param>
/// <param name="Path">The path, with its query.</param>
/// <param name="Key">The header <c>Idempotency-Key</c>; empty for none.</param>
/// <param name="Body">The body; null for none.</param>
/// <param name="Status">The status code of the response.</param>
/// <param name="Answer">The body of the response; null when it was empty.</param>
internal sealed record RecordedHttpExchange(
    string Method, string Path, string Key, JsonElement? Body, HttpStatusCode Status, JsonElement? Answer)
{
    private static readonly HttpStatusCode[] TryAgain =
        [HttpStatusCode.ServiceUnavailable, HttpStatusCode.GatewayTimeout];

    /// <summary>Reads a file of <c>eng/tools/make-release-fixtures</c>, with one exchange in each line.</summary>
    public static IReadOnlyList<RecordedHttpExchange> ReadAll(string file) => [.. File.ReadLines(file).Select(Parse)];

    /// <summary>Sends the request again, and checks that the response still contains all recorded values.</summary>
    /// <remarks>Pending messages are delivered after startup, so a query may need some time to match.</remarks>
    public async Task RepeatAsync(HttpClient http)
    {
        string last = "";
        bool mayHaveRun = false;
        try
        {
            await Poll.UntilAsync($"{Method} {Path} has the same answer", async () =>
            {
                (HttpStatusCode status, string answer) = await SendAsync(http);
                last = $"{(int)status} {answer}";
                bool isSame = status == Status && (Answer is null || Contains(JsonElement.Parse(answer), Answer.Value));

                // If the leader changes, the outcome of a request is unknown. The retry then finds nothing left to do,
                // and the following queries check the effect.
                if (mayHaveRun && Key.Length == 0 && status is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
                    return true;
                mayHaveRun |= Method == "POST" && Status < HttpStatusCode.BadRequest && TryAgain.Contains(status);
                return isSame || Method == "GET" || TryAgain.Contains(status)
                    ? isSame
                    : throw new InvalidOperationException("Another answer.");
            });
        }
        catch (Exception different) when (different is TimeoutException or InvalidOperationException)
        {
            Assert.Fail($"{Method} {Path} {Key}\nthen: {(int)Status} {Answer}\ntoday: {last}");
        }
    }

    private async Task<(HttpStatusCode Status, string Answer)> SendAsync(HttpClient http)
    {
        using HttpRequestMessage request = new(new HttpMethod(Method), Path);
        if (Key.Length > 0)
            request.Headers.Add("Idempotency-Key", Key);
        if (Body is { } body)
            request.Content = new StringContent(body.GetRawText(), Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await http.SendAsync(request, TestContext.Current.CancellationToken);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
    }

    private static RecordedHttpExchange Parse(string line)
    {
        JsonNode exchange = JsonNode.Parse(line)!;
        if (exchange["answer"] is JsonArray items)
            MoveIntoQueues(items);

        // The dashboard's routes are private to its page. Today, the page retries a dead letter through its list.
        if (((string)exchange["path"]!).Split('/') is ["", "dashboard", "dead-letters", var id, "replay"])
            (exchange["path"], exchange["status"], exchange["answer"]) = ($"/dashboard/lists/outbox/retry?state=failed&id={id}", 200, 1);
        return exchange.Deserialize<RecordedHttpExchange>(JsonSerializerOptions.Web)!;
    }

    /// <summary>Applies the migration of runs without a queue to a recorded list of runs or queues.</summary>
    private static void MoveIntoQueues(JsonArray items)
    {
        JsonObject[] objects = [.. items.OfType<JsonObject>()];
        foreach (JsonObject run in objects.Where(each => each.TryGetPropertyValue("queue", out JsonNode? queue) && queue is null))
        {
            run["queue"] = BackgroundAttribute.DefaultQueue;
            run.Remove("key");
        }

        // A job that the code declares has the attempts of its handler, and the catch-up time of today's declaration.
        foreach (JsonObject job in objects.Where(each => (bool?)each["isCreatedAtRunTime"] == false))
        {
            job.Remove("maxAttempts");
            job.Remove("catchUpWithin");
        }

        if (FindQueue("") is not { } unqueued || FindQueue(BackgroundAttribute.DefaultQueue) is not { } target)
            return;

        items.Remove(unqueued);
        foreach (string count in (string[])["waiting", "retried", "running", "failed", "due"])
            target[count] = (int)target[count]! + (int)unqueued[count]!;

        JsonObject? FindQueue(string name) => Array.Find(objects, each => each.ContainsKey("waiting") && (string?)each["name"] == name);
    }

    /// <summary>Whether a response contains all values of an older one. It may have more members.</summary>
    private static bool Contains(JsonElement today, JsonElement then) => then.ValueKind switch
    {
        JsonValueKind.Object => today.ValueKind == JsonValueKind.Object && then.EnumerateObject().All(member =>
            today.TryGetProperty(member.Name, out JsonElement value) && Contains(value, member.Value)),

        // Messages with different keys are delivered in any order.
        JsonValueKind.Array => today.ValueKind == JsonValueKind.Array
            && today.GetArrayLength() == then.GetArrayLength()
            && then.EnumerateArray().All(item => today.EnumerateArray().Any(other => Contains(other, item))),
        // A model can gain tables, but never changes one.
        JsonValueKind.String when then.GetString()!.StartsWith("CREATE TABLE", StringComparison.Ordinal) =>
            !then.GetString()!.Split(';', StringSplitOptions.TrimEntries)
                .Except(today.GetString()!.Split(';', StringSplitOptions.TrimEntries), StringComparer.Ordinal).Any(),
        _ => JsonElement.DeepEquals(today, then),
    };
}
