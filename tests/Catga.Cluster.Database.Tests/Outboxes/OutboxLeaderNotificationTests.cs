using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.TestKit.Databases;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Outboxes;

/// <summary>A follower gives the leader five seconds of real time to accept its notification.</summary>
[Trait("Kind", "Elections")]
public sealed class OutboxLeaderNotificationTests(DatabaseServersFixture servers)
{
    private const int Messages = 3;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [EveryDatabase]
    [InlineData(DatabaseKind.SqlServer)]
    public async Task The_leader_publishes_the_messages_of_a_follower_without_polling_for_them(DatabaseKind kind)
    {
        string connection = await NoteContext.CreateAsync(servers, kind);
        await using InProcessReplicaCluster replicas = await InProcessReplicaCluster.StartAsync(kind, connection, more: AddOutbox);
        string leader = (await replicas.LeaderAsync()).NodeId;
        WebApplication[] nodes = [.. replicas.Nodes.OrderByDescending(node => NameOf(node) == leader)];
        HandledNotices handled = nodes[0].Services.GetRequiredService<HandledNotices>();

        for (int number = 1; number <= Messages; number++)
        {
            CatgaResult<Unit> sent = await SendAsync(nodes[1], new SendNotice(number));

            Assert.True(sent.IsSuccess, $"{sent.Error}");
            await Poll.UntilAsync(
                $"message {number} is handled", () => handled.Numbers.Contains(number));
        }
    }

    // Polling would find the messages only after many hours.
    private static void AddOutbox(IServiceCollection services) => services
        .Configure<EntityFrameworkOptions>(options => options.PollingInterval = TimeSpan.FromDays(1))
        .AddSingleton<HandledNotices>()
        .AddOutboxProcessor();

    private static string NameOf(WebApplication node) => InProcessReplicaCluster.CoordinatorOf(node).NodeId;

    private static async Task<CatgaResult<Unit>> SendAsync(WebApplication node, SendNotice command)
    {
        await using AsyncServiceScope scope = node.Services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<IMediator>().SendAsync(command, TestToken);
    }
}
