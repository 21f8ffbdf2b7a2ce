using System.Text;
using Catga.Messaging;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Tests.Broker;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RabbitMQ.Client;

namespace Catga.RabbitMQ.Tests.Receiving;

/// <summary>No message may close the connection, because all other messages would be redelivered with it.</summary>
[Collection(nameof(SharedExchangeCollection))]
public sealed class MalformedEnvelopeTests(RabbitMqFixture broker)
{
    private const string Id = "0199a0a0-0000-7000-8000-000000000007";
    private const string Paid = """["urn:message:bank.paid"]""";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public static TheoryData<string, string?, string> Envelopes => new()
    {
        { "[]", null, "lists no type" },
        { "[null]", null, "lists no type" },
        { """["urn:message:Shop:Changed[["]""", null, "does not receive messages with this name" },
        { Paid, "nowhere", "The bank is closed." },
        { Paid, "rabbitmq://broker/gone", "The bank is closed." },
        { Paid, $"rabbitmq://broker/{new string('a', 300)}", "The bank is closed." },
    };

    [Theory]
    [MemberData(nameof(Envelopes))]
    public async Task An_envelope_with_wrong_types_or_a_wrong_address_is_dead_lettered_with_its_reason(
        string types, string? faultAddress, string reason)
    {
        string address = faultAddress is null ? "null" : $"\"{faultAddress}\"";

        FailedDelivery failed = await SendUntilFailedAsync(
            bus => bus.UsesMassTransit = true,
            $$"""{"messageId":"{{Id}}","messageType":{{types}},"faultAddress":{{address}},"message":{"orderId":7} }""");

        Assert.Contains(reason, failed.LastError);
    }

    [Fact]
    public async Task A_message_is_dead_lettered_with_the_reason_if_the_MessageId_function_throws()
    {
        FailedDelivery failed = await SendUntilFailedAsync(
            bus => bus.MessageId = content => Guid.Parse(content.GetProperty("Id").GetString()!), """{"Id":null}""", id: null);

        Assert.StartsWith("RabbitMqOptions.MessageId found no ID", failed.LastError);
    }

    [Theory]
    [InlineData("catga-failed-attempts", -5)]
    [InlineData("catga-failed-attempts", int.MaxValue)]
    [InlineData("catga-forgiven-attempts", 5)]
    public async Task A_message_with_an_impossible_number_of_attempts_fails_like_any_other(string header, int value)
    {
        FailedDelivery failed = await SendUntilFailedAsync(_ => { }, """{"orderId":7}""", new() { [header] = value });

        Assert.Contains("The bank is closed.", failed.LastError);
    }

    private async Task<FailedDelivery> SendUntilFailedAsync(
        Action<RabbitMqOptions> configure, string content, Dictionary<string, object?>? headers = null, string? id = Id)
    {
        await using TestService shop = await TestService.StartAsync(
            broker, configure, services => services.AddSingleton(new Bank { Failures = int.MaxValue }));
        await shop.WaitForHealthAsync(HealthStatus.Healthy);
        BrokerSession session = await shop.Get<BrokerConnection>().GetSessionAsync(TestToken);
        await using IConnection connection = await broker.ConnectAsync();
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: TestToken);

        await channel.BasicPublishAsync(
            exchange: "",
            shop.Name,
            mandatory: true,
            new BasicProperties { MessageId = id, Type = "bank.paid", Headers = headers },
            Encoding.UTF8.GetBytes(content),
            TestToken);

        IFailedDeliveries failed = shop.Get<IFailedDeliveries>();
        await Poll.UntilAsync("the message is put aside", async () =>
            session.Ended.IsCompleted || await failed.CountAsync(TestToken) > 0);
        IReadOnlyList<FailedDelivery> found = await failed.GetFailedAsync(10, TestToken).InTimeAsync();
        Assert.Null(session.Ended.Exception);
        return Assert.Single(found);
    }
}
