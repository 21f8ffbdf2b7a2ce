using System.Text;
using Catga.Cluster.Tests.Fakes;
using Catga.Messaging;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Receiving;

/// <summary>What a bus needs to deliver messages in a process.</summary>
public sealed class MessageReceiverTests
{
    private readonly Guid _id = Guid.NewGuid();

    [Fact]
    public async Task The_receiver_lists_only_the_external_messages_that_have_a_handler()
    {
        await using ServiceProvider services = BuildWithoutCluster();

        IReadOnlyCollection<IncomingMessage> messages = services.GetRequiredService<IMessageReceiver>().Messages;

        Assert.Equal(
            [new("billing.closed", typeof(MonthClosed)), new("billing.paid", typeof(MarkPaid))], messages);
    }

    [Fact]
    public async Task A_command_that_arrives_at_two_nodes_runs_once_on_the_leader()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder => builder.Services.AddMessageReceiver());
        MessageEnvelope envelope = Envelope("billing.paid", """{"orderId":7}""");

        CatgaResult<Unit>[] results =
        [
            await ReceiveAsync(nodes.Follower.Services, envelope), await ReceiveAsync(nodes.Leader.Services, envelope),
        ];

        Assert.All(results, result => Assert.True(result.IsSuccess));
        Assert.Equal([$"7 {_id} from bank in queue shop"], nodes.Leader.CallLog.Lines);
        Assert.Empty(nodes.Follower.CallLog.Lines);
    }

    [Fact]
    public async Task A_node_that_remembers_a_failure_still_runs_the_next_attempt()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder => builder.Services.AddMessageReceiver());
        MessageEnvelope envelope = Envelope("billing.paid", $$"""{"orderId":{{MarkPaidHandler.Unpaid}}}""");

        CatgaResult<Unit> first = await ReceiveAsync(nodes.Leader.Services, envelope);
        CatgaResult<Unit> second = await ReceiveAsync(nodes.Leader.Services, envelope, failedAttempts: 1);

        Assert.All([first, second], result => Assert.Equal(CatgaErrorCodes.Unavailable, result.Error?.Code));
        Assert.Equal(2, nodes.Leader.CallLog.Lines.Length);
    }

    [Theory]
    [InlineData("billing.paid", """{"OrderId":7}""", "7 {0} from bank in queue shop")]
    [InlineData("billing.closed", """{"month":"May"}""", "May {0}")]
    public async Task Without_a_cluster_a_message_is_handled_locally_and_has_the_id_of_its_envelope(
        string name, string content, string expected)
    {
        await using ServiceProvider services = BuildWithoutCluster();

        CatgaResult<Unit> result = await ReceiveAsync(services, Envelope(name, content));

        Assert.True(result.IsSuccess);
        Assert.Equal(
            [expected.Replace("{0}", _id.ToString(), StringComparison.Ordinal)],
            services.GetRequiredService<CallLog>().Lines);
    }

    [Theory]
    [InlineData("billing.internal", "{}", "[FromBus]")]
    [InlineData("billing.unknown", "{}", "[FromBus]")]
    [InlineData("billing.paid", "nothing", "cannot be read")]
    public async Task An_undeliverable_message_is_rejected_with_the_reason(string name, string content, string reason)
    {
        await using ServiceProvider services = BuildWithoutCluster();

        UndeliverableMessageException refusal = await Assert.ThrowsAsync<UndeliverableMessageException>(
            () => ReceiveAsync(services, Envelope(name, content)));

        Assert.Contains(reason, refusal.Message);
    }

    // Handlers that are registered by hand have no behaviors, so that the command is not forwarded.
    private static ServiceProvider BuildWithoutCluster() => new ServiceCollection()
        .AddLogging()
        .AddSingleton<CallLog>()
        .AddMessageReceiver()
        .AddRequestHandler<MarkPaid, Unit, MarkPaidHandler>()
        .AddRequestHandler<Internal, Unit, InternalHandler>()
        .AddNotificationHandler<MonthClosed, MonthClosedHandler>()
        .AddMessage<Unhandled>()
        .BuildServiceProvider();

    private MessageEnvelope Envelope(string name, string content) =>
        new() { Id = _id, Name = name, Payload = Encoding.UTF8.GetBytes(content) };

    private static Task<CatgaResult<Unit>> ReceiveAsync(
        IServiceProvider services, MessageEnvelope envelope, int failedAttempts = 0) =>
        services.GetRequiredService<IMessageReceiver>().ReceiveAsync(
            envelope,
            new() { Origin = "queue shop", Sender = "bank", FailedAttempts = failedAttempts },
            TestContext.Current.CancellationToken).AsTask().InTimeAsync();
}
