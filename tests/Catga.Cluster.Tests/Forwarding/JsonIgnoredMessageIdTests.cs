using System.Text.Json.Serialization;
using Catga.Cluster.Tests.Fakes;
using Catga.Inbox;

namespace Catga.Cluster.Tests.Forwarding;

/// <summary>Commands that keep their id out of a public API with [JsonIgnore].</summary>
public sealed class JsonIgnoredMessageIdTests
{
    private static readonly Guid Id = Guid.Parse("01900000-0000-7000-8000-000000000001");

    public static TheoryData<object> Commands => new(
    [
        new PayByInitializer { Amount = 5, MessageId = Id },
        new PayBySetter { Amount = 5, MessageId = Id },
        new PayByParameter(Id, 5),
        new PayByConstructor(Id, 5),
    ]);

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task The_id_of_a_forwarded_command_is_its_message_id_on_the_leader(object command)
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder => builder.Services.AddInMemoryInbox());

        CatgaResult<string> result = await nodes.Follower.Mediator.SendAsync((ICommand<string>)command);

        Assert.Equal($"{Id} paid 5", result.Value);
    }

    [Fact]
    public async Task A_command_without_an_id_gets_the_same_result_on_every_node()
    {
        await using LeaderFollowerFixture nodes = await LeaderFollowerFixture.StartAsync(builder => builder.Services.AddInMemoryInbox());
        PayBySetter command = new() { Amount = 5 };

        CatgaResult<string> onLeader = await nodes.Leader.Mediator.SendAsync(command);
        CatgaResult<string> onFollower = await nodes.Follower.Mediator.SendAsync(command);

        Assert.Equal(CatgaErrorCodes.Invalid, onLeader.Error?.Code);
        Assert.Equal(onLeader.Error, onFollower.Error);
    }
}

internal interface IPay : ICommand<string>, IIdentified
{
    int Amount { get; }
}

internal sealed record PayByInitializer : IPay
{
    [JsonIgnore]
    public Guid MessageId { get; init; }

    public int Amount { get; init; }
}

internal sealed class PayBySetter : IPay
{
    [JsonIgnore]
    public Guid MessageId { get; set; }

    public int Amount { get; set; }
}

internal sealed record PayByParameter([property: JsonIgnore] Guid MessageId, int Amount) : IPay;

internal sealed class PayByConstructor : IPay
{
    public PayByConstructor(Guid messageId, int amount)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(messageId, Guid.Empty);
        (MessageId, Amount) = (messageId, amount);
    }

    [JsonIgnore]
    public Guid MessageId { get; }

    public int Amount { get; }
}

[ForwardToLeader]
[HandledOnce]
internal sealed class PayHandler :
    IRequestHandler<PayByInitializer, string>,
    IRequestHandler<PayBySetter, string>,
    IRequestHandler<PayByParameter, string>,
    IRequestHandler<PayByConstructor, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(PayByInitializer request, CancellationToken cancellationToken) =>
        Pay(request);

    public ValueTask<CatgaResult<string>> HandleAsync(PayBySetter request, CancellationToken cancellationToken) =>
        Pay(request);

    public ValueTask<CatgaResult<string>> HandleAsync(PayByParameter request, CancellationToken cancellationToken) =>
        Pay(request);

    public ValueTask<CatgaResult<string>> HandleAsync(PayByConstructor request, CancellationToken cancellationToken) =>
        Pay(request);

    private static ValueTask<CatgaResult<string>> Pay(IPay request) => new($"{request.MessageId} paid {request.Amount}");
}
