using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.EntityFrameworkCore.Tests.Databases;
using Catga.Raft.Processes.Tests.Harness;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Database.Tests.Outboxes;

public sealed class WakingTheLeader(TestServers servers)
{
    private const int Messages = 3;

    // Both nodes share it, because the lease can pass to the other one on a busy machine.
    private readonly HandledNotices _handled = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Theory]
    [EveryDatabase]
    public async Task The_leader_publishes_the_messages_of_a_follower_without_looking_for_them(DatabaseKind kind)
    {
        string connection = await NoteContext.CreateAsync(servers, kind);
        await using Replicas replicas = await Replicas.StartAsync(kind, connection, more: AddOutbox);
        string leader = (await replicas.LeaderAsync()).NodeId;
        int follower = NameOf(replicas.Nodes[0]) == leader ? 1 : 0;

        // The first request between two nodes is slow, and a node does not repeat a notification that takes too long.
        await Poll.UntilAsync("the follower reaches the leader", async () =>
            (await replicas.WriteAsync(follower, "first", Cancelled)).IsSuccess);

        for (int number = 1; number <= Messages; number++)
        {
            CatgaResult<Unit> sent = await SendAsync(replicas.Nodes[follower], new SendNotice(number));

            Assert.True(sent.IsSuccess, $"{sent.Error}");
            await Poll.UntilAsync(
                $"message {number} is handled", () => Task.FromResult(_handled.Numbers.Contains(number)));
        }
    }

    // The leader would find the messages by itself only after many hours.
    private void AddOutbox(IServiceCollection services) => services
        .Configure<EntityFrameworkOptions>(options => options.PollingInterval = TimeSpan.FromDays(1))
        .AddSingleton(_handled)
        .AddOutboxProcessor();

    private static string NameOf(WebApplication node) => Replicas.CoordinatorOf(node).NodeId;

    private static async Task<CatgaResult<Unit>> SendAsync(WebApplication node, SendNotice command)
    {
        await using AsyncServiceScope scope = node.Services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<IMediator>().SendAsync(command, Cancelled);
    }
}
