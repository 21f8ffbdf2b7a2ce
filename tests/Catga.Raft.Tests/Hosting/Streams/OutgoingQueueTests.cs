using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Streams;

/// <summary>Tests the order in which messages are sent, and which ones are dropped.</summary>
public sealed class OutgoingQueueTests
{
    private readonly OutgoingQueue _queue = new(maxBytes: 1024 * 1024, maxMessages: 100);

    [Fact]
    public void A_heartbeat_never_overtakes_entries()
    {
        object[] said = [Append(60_000), Append(60_000), Append(60_000), Heartbeat(1), Append(2000), Heartbeat(2)];

        foreach (object message in said)
            Assert.True(_queue.TryAdd(message));

        Assert.Equal(said, TakeAll());
    }

    [Fact]
    public void Other_small_messages_overtake_more_than_64_KiB_of_entries_but_not_each_other()
    {
        object[] small = [new Ping(new Term(1), 1), new TimeoutNow(new Term(1))];
        object[] bulk = [Append(60_000), Append(60_000)];

        foreach (object message in (object[])[.. bulk, .. small])
            _queue.TryAdd(message);

        Assert.Equal([.. small, .. bulk], TakeAll());

        _queue.TryAdd(bulk[0]);
        _queue.TryAdd(small[0]);
        Assert.Equal([bulk[0], small[0]], TakeAll());
    }

    [Fact]
    public void Bulk_is_bounded_in_bytes_and_leaves_room_for_heartbeats()
    {
        int taken = 0;
        while (_queue.TryAdd(Append(60_000)))
            taken++;

        Assert.Equal(1024 * 1024 / 60_032, taken);
        Assert.True(_queue.TryAdd(Heartbeat(1)));
    }

    [Fact]
    public void A_command_larger_than_the_limit_is_sent_if_the_queue_is_empty()
    {
        Assert.True(_queue.TryAdd(Append(2 * 1024 * 1024)));
        Assert.False(_queue.TryAdd(Append(1)));
    }

    [Fact]
    public void Small_messages_are_bounded_in_number()
    {
        int taken = 0;
        while (_queue.TryAdd(Heartbeat(taken)))
            taken++;

        Assert.Equal(100, taken);
    }

    [Fact]
    public async Task Messages_queued_before_the_queue_closes_are_still_sent()
    {
        _queue.TryAdd(Heartbeat(1));
        _queue.Complete();

        Assert.True(await _queue.WaitAsync(CancellationToken.None));
        Assert.Single(TakeAll());
        Assert.False(await _queue.WaitAsync(CancellationToken.None));
        Assert.False(_queue.TryAdd(Heartbeat(2)));
    }

    private static AppendEntries Heartbeat(int round) =>
        new(new Term(1), LogIndex.Zero, Term.Zero, [], LogIndex.Zero, round);

    private static AppendEntries Append(int bytes) => new(
        new Term(1), LogIndex.Zero, Term.Zero,
        [new LogEntry { Index = new LogIndex(1), Term = new Term(1), Kind = EntryKind.Command, Command = new byte[bytes] }],
        LogIndex.Zero, 0);

    private List<object> TakeAll()
    {
        List<object> taken = [];
        while (_queue.TryTake(out object? message))
            taken.Add(message);
        return taken;
    }
}
