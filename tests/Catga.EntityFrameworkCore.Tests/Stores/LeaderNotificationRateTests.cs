using Catga.Cluster;
using Catga.EntityFrameworkCore.Outboxes;
using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.TestKit.Clocks;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NSubstitute;
using OutboxShop;

namespace Catga.EntityFrameworkCore.Tests.Stores;

public sealed class LeaderNotificationRateTests(DatabaseServersFixture servers)
{
    [Fact]
    public async Task A_busy_node_notifies_the_leader_only_a_few_times_in_a_second()
    {
        FakeTimeProvider clock = new();
        IClusterMessenger leader = Substitute.For<IClusterMessenger>();
        await using DatabaseTestApplication shop = DatabaseTestApplication.Create(
            servers, DatabaseKind.Sqlite, clock, more: services => services.AddSingleton(leader));
        foreach (IHostedService service in shop.Get<IEnumerable<IHostedService>>())
            await service.StartAsync(TestContext.Current.CancellationToken);

        for (int order = 0; order < 10; order++)
            await shop.SendAsync(new PlaceOrder(Guid.NewGuid(), "tea"));
        await Poll.UntilAsync("the leader is notified", () => Count(leader) > 0);
        await shop.SendAsync(new PlaceOrder(Guid.NewGuid(), "tea"));
        int first = Count(leader);
        await Poll.UntilAsync("it is notified again after a pause", () =>
        {
            clock.Advance(CrossProcessWakeUpNotifier.Pause);
            return Task.FromResult(Count(leader) > 1);
        });

        Assert.Equal(1, first);
    }

    private static int Count(IClusterMessenger messenger) => messenger.ReceivedCalls().Count();
}
