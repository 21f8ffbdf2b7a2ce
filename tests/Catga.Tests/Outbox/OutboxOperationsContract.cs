using Catga.Messaging;
using Catga.Outbox;

namespace Catga.Tests.Outbox;

/// <summary>Tests what operators can do with every outbox store.</summary>
public abstract class OutboxOperationsContract
{
    protected static readonly FencingToken First = new(1);
    protected static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    protected OutboxOperationsContract(Func<TimeProvider, IOutboxStore> createStore) => Store = createStore(Clock);

    protected static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private protected FakeTimeProvider Clock { get; } = new();

    protected IOutboxStore Store { get; }

    private IOutboxOperations Operations => Assert.IsType<IOutboxOperations>(Store, exactMatch: false);

    [Fact]
    public async Task A_replayed_dead_letter_is_published_last_and_marked_as_replayed()
    {
        await Append(Message("a1", "a"), Message("a2", "a"));
        await FailFirst(retryAfter: null);
        OutboxMessage dead = Assert.Single(await Operations.GetDeadAsync(10, Cancelled));

        CatgaResult<Unit> replay = await Operations.ReplayAsync(dead.Id, Cancelled);

        Assert.True(replay.IsSuccess);
        Assert.Equal("The bus is full.", dead.LastError);
        Assert.Equal(1, dead.Attempts);
        Assert.Empty(await Operations.GetDeadAsync(10, Cancelled));
        OutboxMessage[] claimed = await ClaimMessages(First);
        Assert.Equal(["a2", "a1"], claimed.Select(message => message.Name));
        Assert.Equal(dead.Id, claimed[1].Id);
        Assert.Equal("true", claimed[1].Headers[MessageHeaders.Replayed]);
        Assert.Equal(0, claimed[1].Attempts);
    }

    [Fact]
    public async Task Only_dead_letters_can_be_replayed()
    {
        CatgaResult<Unit> replay = await Operations.ReplayAsync(Guid.NewGuid(), Cancelled);

        Assert.Equal(CatgaErrorCodes.NotFound, replay.Error?.Code);
    }

    [Fact]
    public async Task A_discarded_dead_letter_is_never_published()
    {
        await Append(Message("a"), Message("b"));
        await FailFirst(retryAfter: null);
        OutboxMessage dead = Assert.Single(await Operations.GetDeadAsync(10, Cancelled));

        CatgaResult<Unit> first = await Operations.DiscardAsync(dead.Id, Cancelled);
        CatgaResult<Unit> second = await Operations.DiscardAsync(dead.Id, Cancelled);

        Assert.True(first.IsSuccess);
        Assert.Equal(CatgaErrorCodes.NotFound, second.Error?.Code);
        Assert.Empty(await Operations.GetDeadAsync(10, Cancelled));
        Assert.Equal(["b"], await Claim(First));
    }

    [Fact]
    public async Task All_dead_letters_can_be_replayed_at_once()
    {
        await Append(Message("a"), Message("b"), Message("c"));
        await FailFirst(retryAfter: null);
        await FailFirst(retryAfter: null);

        CatgaResult<int> replayed = await Operations.ReplayAllAsync(Cancelled);

        Assert.Equal(2, replayed.Value);
        Assert.Equal(["c", "a", "b"], await Claim(First));
    }

    [Fact]
    public async Task The_status_counts_the_pending_messages_and_the_dead_letters()
    {
        OutboxStatus empty = await Operations.GetStatusAsync(Cancelled);
        await Append(Message("a"));
        await FailFirst(retryAfter: null);
        await Append(Message("b"));
        Clock.Advance(Minute);
        await Append(Message("c", delay: Minute));

        OutboxStatus status = await Operations.GetStatusAsync(Cancelled);

        Assert.Equal((0, 0, null), (empty.Pending, empty.Dead, empty.OldestAge));
        Assert.Equal((2, 1, Minute), (status.Pending, status.Dead, status.OldestAge));
    }

    protected async Task Append(params EnqueuedMessage[] messages) =>
        Assert.True((await Store.AppendAsync(messages, Cancelled)).IsSuccess);

    protected async Task<OutboxMessage[]> ClaimMessages(FencingToken token, int max = 100) =>
        [.. (await Store.ClaimAsync(token, max, Cancelled)).Value];

    protected async Task<string[]> Claim(FencingToken token, int max = 100) =>
        [.. (await ClaimMessages(token, max)).Select(message => message.Name)];

    protected async Task FailFirst(TimeSpan? retryAfter)
    {
        OutboxMessage claimed = Assert.Single(await ClaimMessages(First, max: 1));
        await Store.FailAsync(First, [new OutboxFailure(claimed.Id, "The bus is full.", retryAfter)], Cancelled);
    }

    protected static EnqueuedMessage Message(string name, string? key = null, TimeSpan delay = default) =>
        OutboxMessages.New(name, key, delay);
}
