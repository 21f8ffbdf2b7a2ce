using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Catga.TestKit.Waiting;

namespace Catga.Compatibility.Tests.Releases.Nodes;

/// <summary>
/// Customers who continuously place orders at any node. If a node does not respond, they try another one.
/// </summary>
internal sealed class OrderLoadGenerator(IReadOnlyList<UpgradableNode> nodes)
{
    private const int OneOfSoManyIsRepeated = 5;

    // The processor is also needed for the nodes that start.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private static readonly HttpStatusCode[] TryAgain =
        [HttpStatusCode.ServiceUnavailable, HttpStatusCode.GatewayTimeout];

    private Task _buying = Task.CompletedTask;
    private volatile bool _isStopped;

    /// <summary>The ids of the orders that a node has confirmed, with their customers.</summary>
    public ConcurrentDictionary<string, string> Confirmed { get; } = [];

    /// <summary>How many orders each program has handled, by the program of the node that received them.</summary>
    public ConcurrentDictionary<(string Receiver, string Handler), int> Routes { get; } = [];

    /// <summary>The error codes after which a customer had to try again, and how often they came.</summary>
    public ConcurrentDictionary<string, int> Refusals { get; } = [];

    public void Start(int count) =>
        _buying = Task.WhenAll(Enumerable.Range(0, count).Select(number => BuyAsync($"customer-{number}")));

    /// <summary>Waits until the customers have placed more orders.</summary>
    public async Task ProgressAsync(int orders)
    {
        int before = Confirmed.Count;
        await Poll.UntilAsync(
            $"{orders} more orders are confirmed",
            () => _buying.IsCompleted || Confirmed.Count >= before + orders);
        if (_buying.IsCompleted)
            await _buying;
    }

    /// <summary>Lets each customer finish the last order.</summary>
    public Task StopAsync()
    {
        _isStopped = true;
        return _buying;
    }

    private async Task BuyAsync(string customer)
    {
        for (int number = 0; !_isStopped; number++)
        {
            string id = await OrderAsync(customer, number);
            Assert.True(Confirmed.TryAdd(id, customer), $"The order {id} was confirmed for two keys.");
            if (number % OneOfSoManyIsRepeated == 0)
                Assert.Equal(id, await OrderAsync(customer, number));
            await Poll.LastAsync(Pause);
        }
    }

    private Task<string> OrderAsync(string customer, int number) => Poll.UntilAsync("an order is confirmed", async () =>
    {
        using HttpRequestMessage request = new(HttpMethod.Post, "/orders");
        request.Headers.Add("Idempotency-Key", $"{customer}-{number}");
        request.Content = JsonContent.Create(
            new { customerId = customer, items = new[] { new { sku = "tea", quantity = 1, unitPrice = 10 } } });
        try
        {
            UpgradableNode node = nodes[Random.Shared.Next(nodes.Count)];
            using HttpResponseMessage response =
                await node.Http.SendAsync(request, TestContext.Current.CancellationToken);
            string answer = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
            if (TryAgain.Contains(response.StatusCode))
            {
                string code = JsonElement.Parse(answer).GetProperty("code").GetString()!;
                Refusals.AddOrUpdate(code, 1, (_, count) => count + 1);
                return null;
            }

            Assert.True(response.StatusCode == HttpStatusCode.Created, $"{node.Name}: {response.StatusCode} {answer}");
            string handler = response.Headers.GetValues("X-Catga-Handled-By").Single();
            Routes.AddOrUpdate(
                (node.Program, nodes.Single(each => each.Name == handler).Program), 1, (_, count) => count + 1);
            return JsonElement.Parse(answer).GetProperty("id").GetString();
        }
        catch (HttpRequestException)
        {
            return null; // This node is being replaced.
        }
    });
}
