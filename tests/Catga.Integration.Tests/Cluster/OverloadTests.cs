using System.Diagnostics;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Integration.Tests.Applications.Users;
using Catga.TestKit.Waiting;

namespace Catga.Integration.Tests.Cluster;

/// <summary>A pool of ten connections has six slots, so handlers of three seconds complete two commands a second.</summary>
[Trait("Kind", "RealTime")]
public sealed class OverloadTests : ApplicationTest
{
    private const int Capacity = 2;

    private static readonly TimeSpan Work = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Load = TimeSpan.FromSeconds(24);

    [Fact]
    public async Task An_overloaded_leader_works_at_its_capacity_and_refuses_the_excess_at_once()
    {
        List<Func<Task>> loads = [];
        foreach ((int factor, bool isForwarded) in ((int, bool)[])[(2, false), (2, true), (10, false), (10, true)])
        {
            (string database, Shop shop) = ($"{NewPostgres()};Maximum Pool Size=10", new());
            WebApplication leader = await StartNodeAsync(database, shop);

            // With the same connection string, the nodes of one process would share their pool.
            WebApplication target = isForwarded
                ? await StartNodeAsync($"{database};Application Name=follower", shop, "Cluster:Standby=true")
                : leader;
            loads.Add(() => LoadAsync(target, shop, factor, isForwarded));
        }

        await Task.WhenAll(loads.Select(load => load()));
    }

    private static async Task LoadAsync(WebApplication node, Shop shop, int factor, bool isForwarded)
    {
        using HttpClient client = ClientOf(node);
        List<Task<(HttpStatusCode Status, string Body, TimeSpan Time)>> requests = [];
        using PeriodicTimer pace = new(TimeSpan.FromSeconds(1) / (Capacity * factor));
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Load + Work; await pace.WaitForNextTickAsync())
            requests.Add(PostAsync());

        int completed = (await Task.WhenAll(requests.Where(request => request.IsCompleted))).Count(answer => answer.Status == HttpStatusCode.NoContent);
        shop.Closed.SetResult();
        var refused = (await Task.WhenAll(requests)).Where(answer => answer.Status != HttpStatusCode.NoContent).ToArray();

        double share = completed / (Capacity * Load.TotalSeconds);
        TimeSpan refusal = refused.Select(answer => answer.Time).Order().ElementAt(refused.Length / 2);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{factor} times the capacity, forwarded: {isForwarded}. {requests.Count} sent, {share:P0} of the capacity completed, "
            + $"{refused.Length} refused after a median of {refusal.TotalMilliseconds:F0} ms, {shop.Arrivals} arrivals on the leader.");
        Assert.InRange(share, 0.8, 1.2);
        Assert.All(refused, answer => Assert.Equal((HttpStatusCode.ServiceUnavailable, true), (answer.Status, answer.Body.Contains("not executed"))));
        Assert.InRange(refusal, TimeSpan.Zero, TimeSpan.FromSeconds(1));
        Assert.Equal((requests.Count, requests.Count - refused.Length), (shop.Arrivals, shop.Runs));

        async Task<(HttpStatusCode, string, TimeSpan)> PostAsync()
        {
            long sent = Stopwatch.GetTimestamp();
            using HttpResponseMessage response = await client.PostAsync("/orders", content: null);
            return (response.StatusCode, await response.Content.ReadAsStringAsync(), Stopwatch.GetElapsedTime(sent));
        }
    }

    private static async Task<WebApplication> StartNodeAsync(string database, Shop shop, params string[] settings)
    {
        WebApplicationBuilder builder = CreateNodeBuilder(settings);
        builder.WithDatabase(database).Services.AddSingleton(shop).AddPipelineBehavior<Order, Unit, CountArrival>(BehaviorOrder.LeaderOnly + 1);
        WebApplication app = builder.Build();
        app.MapPost<Order>("/orders");
        await StartAsync<Office>(app);
        await UntilAsync("a leader is known", () => app.Services.GetRequiredService<IClusterCoordinator>().LeaderEndpoint is not null);
        return app;
    }

    internal sealed class Shop
    {
        private int _arrivals;
        private int _runs;

        public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Arrivals => _arrivals;

        public int Runs => _runs;

        public void CountArrival() => Interlocked.Increment(ref _arrivals);

        public void CountRun() => Interlocked.Increment(ref _runs);
    }

    internal sealed record Order : ICommand;

    internal sealed class CountArrival(Shop shop) : IPipelineBehavior<Order, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync<TNext>(Order request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<Order, Unit>
        {
            shop.CountArrival();
            return next.InvokeAsync(request, cancellationToken);
        }
    }

    [ForwardToLeader]
    internal sealed class OrderHandler(Office office, Shop shop) : IRequestHandler<Order>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Order request, CancellationToken cancellationToken)
        {
            shop.CountRun();
            office.Add(new Purchase(Guid.NewGuid(), "ordered"));
            await Task.WhenAny(Poll.LastAsync(Work), shop.Closed.Task);
            return Unit.Value;
        }
    }
}
