using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Catga.Cluster.Broadcasting;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Store;
using Catga.Store.Machine;
using Catga.Store.State;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Store;

/// <summary>Messages of the outbox on every node of a real cluster in this process.</summary>
[Trait("Kind", "Elections")]
public sealed class OutboxBroadcastTests
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact(Timeout = 120_000)]
    public async Task A_message_is_handled_on_every_node_and_then_leaves_the_outbox()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(3, Configure);
        WebApplication leader = await ConnectedAsync(cluster);

        await BuyAsync(leader, "tea");
        await BuyAsync(leader, "salt");

        foreach (WebApplication node in cluster.Nodes)
            await Poll.UntilAsync("both messages", () => HeardOn(node).Skus.Order().SequenceEqual(["salt", "tea"]));
        await IsEmptyAsync(leader);
    }

    [Fact(Timeout = 120_000)]
    public async Task A_node_whose_handler_fails_gets_the_message_again_and_the_others_do_not()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(3, Configure);
        WebApplication leader = await ConnectedAsync(cluster);
        WebApplication clumsy = cluster.Nodes.First(node => node != leader);
        HeardOn(clumsy).Failures = 2;

        await BuyAsync(leader, "tea");

        await IsEmptyAsync(leader);
        Assert.All(cluster.Nodes, node => Assert.Equal(["tea"], HeardOn(node).Skus));
        Assert.Equal(0, HeardOn(clumsy).Failures);
    }

    [Fact(Timeout = 120_000)]
    public async Task A_stopped_node_delays_no_messages_and_does_not_get_them_later()
    {
        string[] endpoints = FreePortFinder.Endpoints(3);
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(endpoints, Configure);
        WebApplication leader = await ConnectedAsync(cluster);
        WebApplication gone = cluster.Nodes.First(node => node != leader);
        string place = InProcessRaftCluster.CoordinatorOf(gone).NodeId;
        await cluster.StopAsync(gone);

        await BuyAsync(leader, "tea");
        await IsEmptyAsync(leader);
        WebApplication back = await cluster.AddAsync($"http://{place}", endpoints, Configure);
        leader = await ConnectedAsync(cluster);
        await BuyAsync(leader, "salt");

        await Poll.UntilAsync("the message after it was back", () => !HeardOn(back).Skus.IsEmpty);
        Assert.Equal(["salt"], HeardOn(back).Skus);
    }

    [Fact(Timeout = 120_000)]
    public async Task A_message_from_a_sender_that_is_not_a_node_is_refused()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(1, Configure);
        WebApplication node = await cluster.LeaderAsync();
        using HttpClient http = new();
        using HttpRequestMessage request = new(
            HttpMethod.Post, $"http://{InProcessRaftCluster.CoordinatorOf(node).NodeId}{CommandEndpoint.Path}")
        {
            Content = new StringContent("[]"),
        };
        request.Headers.TryAddWithoutValidation(
            RequestSigner.Header, new RequestSigner("another secret").SignRequest("0", "[]"u8));

        using HttpResponseMessage response = await http.SendAsync(request, TestToken);

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Empty(await response.Content.ReadAsByteArrayAsync(TestToken));
    }

    [Fact]
    public void An_envelope_is_the_same_after_it_was_sent()
    {
        MessageEnvelope envelope = new()
        {
            Id = Guid.NewGuid(), Name = "Bought", Payload = new byte[] { 1, 2, 3 }, Key = "tea", TraceParent = "00-1",
            TraceState = "a=b", Headers = new Dictionary<string, string> { ["x"] = "y" },
        };

        byte[] written = JsonSerializer.SerializeToUtf8Bytes(
            new DeliverMessage(envelope), BroadcastJson.Default.DeliverMessage);
        MessageEnvelope read = JsonSerializer.Deserialize(written, BroadcastJson.Default.DeliverMessage)!.Envelope;

        Assert.Equal(envelope.Payload.ToArray(), read.Payload.ToArray());
        Assert.Equal(envelope.Headers, read.Headers);
        Assert.Equal(envelope with { Payload = default, Headers = MessageHeaders.None }, read with { Payload = default, Headers = MessageHeaders.None });
    }

    [Fact]
    public void The_bus_does_not_replace_another_registered_bus()
    {
        ServiceCollection services = [];
        services.AddSingleton<IMessageBus, OtherBus>();

        Assert.Throws<InvalidOperationException>(() => services.AddMessageBroadcast());
    }

    private static Heard HeardOn(WebApplication node) => node.Services.GetRequiredService<Heard>();

    private static async Task BuyAsync(WebApplication node, string sku)
    {
        CatgaResult<string> bought =
            await InProcessRaftCluster.MediatorOf(node).SendAsync(new Buy(Guid.NewGuid(), sku), TestToken).InTimeAsync();
        Assert.True(bought.IsSuccess, bought.Error?.Message);
    }

    /// <summary>Waits until the leader is connected to all other nodes.</summary>
    private static async Task<WebApplication> ConnectedAsync(InProcessRaftCluster cluster)
    {
        WebApplication leader = await cluster.LeaderAsync();
        await Poll.UntilAsync(
            "streams to all voters",
            () => InProcessRaftCluster.CoordinatorOf(leader).Members is { Count: 3 } members
                && members.All(member => member is { IsHealthy: true, IsVoter: true }));
        return leader;
    }

    private static Task IsEmptyAsync(WebApplication leader) => Poll.UntilAsync(
        "an empty outbox",
        () => leader.Services.GetRequiredService<StoreStateMachine>().State.Counters.Published > 0
            && leader.Services.GetRequiredService<StoreStateMachine>()
                .State[StoreTable.Messages].Count == 0);

    private static void Configure(WebApplicationBuilder builder) => builder.Services
        .AddReplicatedStore()
        .AddOutboxProcessor()
        .AddMessageBroadcast()
        .Configure<OutboxRelayOptions>(options => options.FirstRetryDelay = TimeSpan.FromMilliseconds(50))
        .AddSingleton<Heard>()
        .AddShop()
        .AddForwardToLeaderBehavior<Buy, string>()
        .AddNotificationHandler<Bought, BoughtHandler>();

    /// <summary>The notifications that the handlers of one node have received.</summary>
    internal sealed class Heard
    {
        private int _failures;

        public ConcurrentQueue<string> Skus { get; } = [];

        /// <summary>How many of the next calls of the handler fail.</summary>
        public int Failures
        {
            get => Volatile.Read(ref _failures);
            set => Volatile.Write(ref _failures, value);
        }

        public void FailIfDue()
        {
            if (Failures > 0)
            {
                Failures--;
                throw new InvalidOperationException("Dropped it.");
            }
        }
    }

    [NotRegistered]
    internal sealed class BoughtHandler(Heard heard) : INotificationHandler<Bought>
    {
        public ValueTask HandleAsync(Bought notification, CancellationToken cancellationToken)
        {
            heard.FailIfDue();
            heard.Skus.Enqueue(notification.Sku);
            return ValueTask.CompletedTask;
        }
    }

    private sealed class OtherBus : IMessageBus
    {
        public ValueTask PublishAsync(MessageEnvelope envelope, CancellationToken cancellationToken = default) =>
            ValueTask.CompletedTask;
    }
}
