using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text.Json;
using Catga.Jobs;
using Catga.TestKit.Waiting;
using Depot;

namespace Catga.Compatibility.Tests.Releases.Nodes;

/// <summary>
/// Keeps the replicas of the depot busy while a test changes them, and checks the effects. Each request has an id, and
/// is sent until it has been confirmed twice, by any replicas.
/// </summary>
internal sealed class DepotLoadGenerator : IAsyncDisposable
{
    // The handler of this step has no transaction, so a crash can repeat it.
    private const string Mailed = "mailed";
    private const string Ordered = "ordered by ann";

    private static readonly string[] LaterSteps = ["billed", "packed", Mailed, "picked", "reminded", "enqueued"];

    // The processor is also needed for the replicas that start.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan JobInterval = TimeSpan.FromSeconds(2);

    // These commands outlast a restart, so they become due under another release.
    private static readonly TimeSpan LongDelay = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, int> _numbers = new(StringComparer.Ordinal);
    private readonly IReadOnlyList<UpgradableNode> _replicas;
    private readonly Task _sending;
    private volatile bool _isStopped;

    /// <summary>Starts to send requests.</summary>
    public DepotLoadGenerator(IReadOnlyList<UpgradableNode> replicas)
    {
        _replicas = replicas;
        _sending = SendAsync();
    }

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    /// <summary>
    /// Waits until <c>to</c> has done each kind of work for new orders that <c>from</c> received.
    /// </summary>
    public async Task UntilWorkPassesAsync(string from, string to)
    {
        string[] earlier = [.. _numbers.Keys];
        string goal = $"{MixedReleaseCluster.NameOf(to)} does the work of {MixedReleaseCluster.NameOf(from)}";
        await Poll.UntilAsync(goal, async () =>
        {
            // The clients stop early only after an incorrect response.
            await await Task.WhenAny(_sending, Poll.LastAsync(Pause));
            Effect[] effects = await ReadAsync<Effect[]>("/effects");
            HashSet<string> orders =
            [
                .. effects.Where(each => each.Step == Ordered && each.Program == from)
                    .Select(each => each.Text).Except(earlier),
            ];
            return LaterSteps.All(step =>
                effects.Any(each => each.Step == step && each.Program == to && orders.Contains(each.Text)));
        });
        TestContext.Current.SendDiagnosticMessage("After {0} orders, {1}.", _numbers.Count, goal);
    }

    /// <summary>Stops the clients, waits for the remaining work, and checks that nothing is lost or doubled.</summary>
    public async Task CheckAsync()
    {
        _isStopped = true;
        await _sending;
        await Poll.UntilAsync("the job has run in a queue", async () => (await ReadAsync<JobRun[]>("/ticks"))
            .Any(run => run is { State: JobRunState.Succeeded, Queue: BackgroundAttribute.DefaultQueue }));
        await AskAsync(HttpMethod.Post, "/jobs/tick/pause");
        await Poll.UntilAsync("no work is left", async () =>
            await ReadAsync<JsonElement[]>("/runs?state=Waiting") is [] && await ReadAsync<bool>("/idle"));

        Effect[] effects = await ReadAsync<Effect[]>("/effects");
        TestContext.Current.SendDiagnosticMessage("{0} orders had {1} effects.", _numbers.Count, effects.Length);
        Assert.Equal(Enumerable.Range(1, _numbers.Count), _numbers.Values.Order());
        Assert.All([Ordered, "delayed", .. LaterSteps], step =>
        {
            IEnumerable<string> orders = effects.Where(each => each.Step == step).Select(each => each.Text);
            Assert.Equal(_numbers.Keys.Order(), (step is Mailed ? orders.Distinct() : orders).Order());
        });
        CheckJob(await ReadAsync<JobRun[]>("/ticks"), effects);
        Assert.Empty(await ReadAsync<JsonElement[]>("/runs?state=Failed"));
        Assert.Empty((await ReadAsync<JsonElement>("/outbox")).GetProperty("dead").EnumerateArray());
    }

    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        await _sending.ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    /// <summary>
    /// Each due time has one run, which has one effect unless it was skipped because of the previous run.
    /// </summary>
    private static void CheckJob(JobRun[] runs, Effect[] effects)
    {
        JobRun[] done = Array.FindAll(runs, run => run.State is JobRunState.Succeeded);
        TestContext.Current.SendDiagnosticMessage(
            $"Of {runs.Length} runs of the job, {done.Length} succeeded, "
            + $"{done.Count(run => run.Queue is not null)} of them in a queue.");
        DateTimeOffset[] times = [.. runs.Select(run => run.DueAt).Order()];
        Assert.Equal(times.Select((_, index) => times[0] + (index * JobInterval)), times);
        Assert.All(runs.Except(done), run => Assert.Equal(JobRunState.Skipped, run.State));
        Assert.Equal(
            done.Select(run => $"{run.Id}").Order(),
            effects.Where(each => each.Step is "ticked").Select(each => each.Text).Order());
    }

    private async Task SendAsync()
    {
        await AskAsync(HttpMethod.Post, $"/ticks?every={JobInterval}");

        // The orders come at the same time, so that the replicas compete for the key of the customer.
        while (!_isStopped)
            await Task.WhenAll(OrderAsync(), OrderAsync(), Poll.LastAsync(Pause));
    }

    private async Task OrderAsync()
    {
        Guid id = Guid.NewGuid();
        string number = await PostTwiceAsync($"/orders/ann/{id}?id={id}");
        await PostTwiceAsync($"/enqueue/enqueued/{id}?id={Guid.NewGuid()}");
        DateTime due = TimeProvider.System.GetUtcNow().UtcDateTime + LongDelay;
        await PostTwiceAsync($"/later/delayed/{id}?id={Guid.NewGuid()}&at={due:O}");
        _numbers[$"{id}"] = int.Parse(number, CultureInfo.InvariantCulture);
    }

    private async Task<string> PostTwiceAsync(string path)
    {
        string answer = await AskAsync(HttpMethod.Post, path);
        Assert.Equal(answer, await AskAsync(HttpMethod.Post, path));
        return answer;
    }

    private async Task<T> ReadAsync<T>(string path) =>
        JsonSerializer.Deserialize<T>(await AskAsync(HttpMethod.Get, path), JsonSerializerOptions.Web)!;

    private Task<string> AskAsync(HttpMethod method, string path) => Poll.UntilAsync($"{path} answers", async () =>
    {
        UpgradableNode replica = _replicas[Random.Shared.Next(_replicas.Count)];
        if (!replica.IsReady)
            return null;
        try
        {
            using HttpRequestMessage request = new(method, path);
            using HttpResponseMessage response = await replica.Http.SendAsync(request, TestToken);
            string answer = await response.Content.ReadAsStringAsync(TestToken);
            if (response.StatusCode is HttpStatusCode.ServiceUnavailable)
                return null;
            Assert.True(response.IsSuccessStatusCode, $"{replica.Name}, {path}: {response.StatusCode} {answer}");
            return answer;
        }
        catch (HttpRequestException)
        {
            return null; // This replica has ended during the request.
        }
    });
}
