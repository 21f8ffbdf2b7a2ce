using System.Text.Json;
using Catga.Cluster;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Service.Tests.OneCall;

public sealed class BackgroundEndpointLastErrorTests(TestDatabaseFixture databases)
{
    private const string Conflict = """{"code":"catga.conflict","message":"The day is locked.","details":null}""";
    private const string Hidden = """{"code":"catga.handler_failed","message":"The command failed because of an internal error.","details":null}""";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_run_shows_its_last_error_until_it_ends(bool isPostgres)
    {
        await using TestService web = await BackgroundEndpointTestApplication.Create(databases.Create(isPostgres), AddHandler, Map).StartAsync();

        await FollowRetriesAsync(web);

        Assert.Equal(["", "", ""], web.CallLog, StringComparer.Ordinal);
    }

    [Fact]
    [Trait("Kind", "Elections")]
    public async Task A_follower_of_the_replicated_store_shows_the_last_error()
    {
        IReadOnlyList<int> ports = FreePorts.Choose(2);
        await using TestService first = CreateNode(ports[0]);
        await using TestService second = CreateNode(ports[1]);
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        await first.Services.Get<IClusterCoordinator>().WaitForLeaderAsync(TestToken);

        await FollowRetriesAsync(first.Services.Get<IClusterCoordinator>().IsLeader ? second : first);

        TestService CreateNode(int port) => new(
        [
            $"Cluster:LocalNodeEndpoint=http://localhost:{port}", "Cluster:Forwarding:Timeout=00:01:30",
            $"Cluster:PersistentStatePath={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}",
            .. ports.Select((member, place) => $"Cluster:Members:{place}=http://localhost:{member}"),
        ])
        {
            Register = static services => services.AddRequestHandler<Close, string, CloseHandler>().WithReplicatedStore(),
            Map = Map,
        };
    }

    [Fact]
    public async Task A_stopped_run_has_no_last_error()
    {
        await using TestService web = await BackgroundEndpointTestApplication.Create(databases.Create(), AddHandler, Map).StartAsync();
        Reply accepted = await web.PostAsync("/days", "{}");
        await WaitForFailuresAsync(web, accepted, 1);

        (await web.Services.Get<IJobScheduler>().StopRunAsync(accepted.RunId, TestToken)).GetValueOrThrow();

        JsonElement status = await web.ReadStatusAsync(accepted);
        Assert.Equal(RunErrorCodes.Stopped, status.GetProperty("error").Text("code"));
        Assert.False(status.TryGetProperty("lastError", out _));
    }

    [Fact]
    public async Task At_safety_level_1_a_repeated_request_gets_the_location_of_its_failed_run()
    {
        await using TestService web = await BackgroundEndpointTestApplication.Create(
            databases.Create(), static services => services.AddRequestHandler<Close, string, RefusingHandler>(), Map).StartAsync();
        Reply first = await web.PostAsync("/days", "{}", key: "monday");
        Assert.Equal("failed", (await web.WaitForEndAsync(first)).Text("state"));

        Reply second = await web.PostAsync("/days", "{}", key: "monday");

        Assert.Equal((first.Status, first.Location), (second.Status, second.Location));
    }

    [Fact]
    public async Task An_error_that_is_too_large_for_the_store_does_not_end_the_run()
    {
        string folder = Directory.CreateDirectory(Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")).FullName;
        await using TestService web = await new TestService($"contentRoot={folder}", "Catga:Store:MaxTransactionBytes=20000")
        {
            Register = static services => services.AddRequestHandler<Close, string, VerboseHandler>().WithReplicatedStore(),
            Map = Map,
        }.StartAsync();
        Reply accepted = await web.PostAsync("/days", "{}");

        await WaitForFailuresAsync(web, accepted, 1);

        Assert.Equal("waiting", (await web.ReadStatusAsync(accepted)).Text("state"));
    }

    private static async Task FollowRetriesAsync(TestService web)
    {
        IJobScheduler jobs = web.Services.Get<IJobScheduler>();
        Reply accepted = await web.PostAsync("/days", "{}");
        foreach ((int index, string error) in ((string[])[Conflict, Hidden]).Index())
        {
            await WaitForFailuresAsync(web, accepted, index + 1);

            Assert.Equal(
                $$"""{"state":"waiting","progress":null,"result":null,"error":null,"lastError":{{error}}}""",
                (await web.ReadStatusAsync(accepted)).GetRawText());
            Assert.Equal(RunErrorCodes.Pending, (await jobs.GetResultAsync<string>(accepted.RunId, TestToken)).Error?.Code);
            Assert.Null((await jobs.FindRunAsync(accepted.RunId, TestToken)).GetValueOrThrow().Headers);
            (await jobs.StartRunAsync(accepted.RunId, TestToken)).GetValueOrThrow();
        }

        Assert.Equal(
            """{"state":"succeeded","progress":null,"result":"closed","error":null}""", (await web.WaitForEndAsync(accepted)).GetRawText());
    }

    private static Task WaitForFailuresAsync(TestService web, Reply accepted, int count) => Poll.UntilAsync("the failure", async () =>
        (await web.Services.Get<IJobScheduler>().FindRunAsync(accepted.RunId, TestToken)).GetValueOrThrow().Failures >= count);

    private static void AddHandler(IServiceCollection services) =>
        services.AddScoped<IContextHook, HeaderLoggingHook>().AddRequestHandler<Close, string, CloseHandler>();

    private static void Map(WebApplication app) => app.MapBackground<Close>("/days");

    internal sealed record Close : ICommand<string>;

    [Background(KeepsResult = true)]
    private sealed class RefusingHandler : IRequestHandler<Close, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(Close request, CancellationToken cancellationToken) =>
            new(CatgaError.Permanent("The day is closed."));
    }

    [Background(KeepsResult = true, FirstPauseSeconds = 3_600)]
    internal sealed class CloseHandler(CurrentRun run) : IRequestHandler<Close, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(Close request, CancellationToken cancellationToken) => run.Attempt switch
        {
            1 => new(CatgaError.Conflict("The day is locked.")),
            2 => throw new IOException("Password=secret"),
            _ => new("closed"),
        };
    }

    [Background(KeepsResult = true, FirstPauseSeconds = 3_600)]
    [NotTransactional]
    internal sealed class VerboseHandler : IRequestHandler<Close, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(Close request, CancellationToken cancellationToken) =>
            new(CatgaError.Conflict(new string('x', 30_000)));
    }

    internal sealed class HeaderLoggingHook(CallLog callLog) : IContextHook
    {
        public void Write(IDictionary<string, string> headers)
        {
        }

        public void Restore(IReadOnlyDictionary<string, string> headers) => callLog.Enqueue(string.Join(' ', headers.Keys));
    }
}
