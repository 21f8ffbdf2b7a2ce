using System.Collections.Concurrent;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisShop;

namespace Catga.Migration.Tests.Redis;

/// <summary>Tests the bus from the outbox guide against a real Redis server.</summary>
public sealed class RedisBusTests : IAsyncLifetime
{
    private readonly Printer _printer = new();
    private readonly List<IHost> _replicas = [];
    private RedisServer? _redis;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(RedisServer.IsInstalled, "Redis is not installed. eng/install servers installs it.");
        _redis = new();
        for (int number = 0; number < 2; number++)
        {
            IHost replica = ShopService.Create(_redis.Address, _printer);
            _replicas.Add(replica);
            await replica.StartAsync(TestToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost replica in _replicas)
        {
            await replica.StopAsync(CancellationToken.None);
            replica.Dispose();
        }

        if (_redis is not null)
            await _redis.DisposeAsync();
    }

    [Fact]
    public async Task Replicas_share_the_messages_and_a_failed_one_is_tried_again()
    {
        _printer.HasPaper = false;
        string[] items = [.. Enumerable.Range(1, 20).Select(number => $"tea {number}")];

        foreach (string item in items)
            await PlaceAsync(item);

        await WaitForAsync(items.Length);
        Assert.Equal(items.Order(), _printer.Items.Order());
    }

    [Fact]
    public async Task A_message_waits_while_the_broker_is_down()
    {
        await PlaceAsync("tea");
        await WaitForAsync(1);

        await _redis!.StopAsync();
        await PlaceAsync("coffee");
        _redis.Continue();

        await WaitForAsync(2);
        Assert.Equal(["tea", "coffee"], _printer.Items);
    }

    private async Task PlaceAsync(string item) =>
        await _replicas[0].Services.GetRequiredService<ISender>().SendAsync(new PlaceOrder(item), TestToken);

    private Task WaitForAsync(int count) =>
        Poll.UntilAsync($"{count} items are printed.", () => _printer.Items.Count >= count);

    private sealed class Printer : IPrinter
    {
        internal ConcurrentQueue<string> Items { get; } = [];

        /// <summary>If it is false, the first call fails.</summary>
        internal bool HasPaper { get; set; } = true;

        public void Print(string item)
        {
            if (!HasPaper)
            {
                HasPaper = true;
                throw new IOException("There is no paper.");
            }

            Items.Enqueue(item);
        }
    }
}
