using Catga.Execution;
using Catga.Raft.Hosting;
using Catga.Redelivery;
using Catga.Store;
using Catga.Store.State;

namespace Catga.Cluster.Tests.Store;

/// <summary>The stored replies of forwarded commands, and repeats that another leader receives.</summary>
public sealed class StoredCommandReplyTests : IDisposable
{
    private const string Digest = "00ff";
    private readonly TestStore _store = Open();
    private readonly Guid _id = Guid.NewGuid();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_reply_is_recorded_in_the_same_entry_as_the_changes_and_a_repeat_gets_it()
    {
        CatgaResult<string> first = await Send(_store, new Sell("tea"), First());

        (CatgaResult<string> again, RunningCommand repeat) = await Run(_store, new Sell("tea"), Repeat());

        Assert.Equal(("sold 1", "sold 1"), (first.Value, again.Value));
        Assert.True(repeat.HasCertainResult);
        Assert.Single(_store.Log.Commands);
    }

    [Fact]
    public async Task A_repeat_runs_if_there_is_no_recorded_reply()
    {
        (CatgaResult<string> reply, RunningCommand repeat) = await Run(_store, new Sell("tea"), Repeat());

        Assert.Equal("sold 1", reply.Value);
        Assert.True(repeat.HasCertainResult);
    }

    [Fact]
    public async Task The_reply_is_recorded_if_only_the_second_attempt_succeeds()
    {
        DeduplicationContext recording = First();
        await Send(_store, new Sell("nothing"), recording);

        CatgaResult<string> second = await Send(_store, new Sell("tea"), recording);
        CatgaResult<string> repeat = await Send(_store, new Sell("tea"), Repeat());

        Assert.Equal(("sold 1", "sold 1"), (second.Value, repeat.Value));
    }

    [Fact]
    public async Task Snapshots_contain_the_recorded_replies()
    {
        await Send(_store, new Sell("tea"), First());
        using TestStore next = Open();
        next.Machine.Restore(new MemoryStream(TestStore.SnapshotOf(_store.Machine)));

        CatgaResult<string> again = await Send(next, new Sell("tea"), Repeat());

        Assert.Equal("sold 1", again.Value);
        Assert.Empty(next.Log.Commands);
    }

    [Fact]
    public async Task If_two_leaders_run_the_same_command_at_the_same_time_only_one_of_them_changes_data()
    {
        // The entry of the other leader is written to the log while the handler of this node runs.
        using TestStore other = Open();
        await Send(other, new Sell("tea"), First());
        byte[] entry = Assert.Single(other.Log.Commands);
        bool came = false;
        _store.Log.Before = _ =>
        {
            if (!came)
                _store.Log.Append(entry);
            came = true;
            return ValueTask.FromResult<Refusal?>(null);
        };

        CatgaResult<string> reply = await Send(_store, new Sell("tea"), Repeat());

        Assert.Equal("sold 1", reply.Value);
        Assert.Equal("1", await _store.Read("tea"));
    }

    [Fact]
    public async Task A_command_does_not_run_again_if_its_reply_was_recorded_and_removed_while_it_ran()
    {
        // The second entry of the other leader removes the reply that the first one has recorded.
        using TestStore other = Open(options => options.InternalReplyBytes = 1);
        await Send(other, new Sell("tea"), First());
        await Send(other, new Sell("tea"), Recording(mayHaveRun: false, id: Guid.NewGuid()));
        Queue<byte[]> entries = new(other.Log.Commands);
        _store.Log.Before = _ =>
        {
            while (entries.TryDequeue(out byte[]? entry))
                _store.Log.Append(entry);
            return ValueTask.FromResult<Refusal?>(null);
        };

        CatgaResult<string> reply = await Send(_store, new Sell("tea"), Repeat());

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, reply.Error?.Code);
        Assert.Equal("2", await _store.Read("tea"));
    }

    [Fact]
    public async Task An_error_is_not_recorded_if_there_was_no_earlier_attempt()
    {
        CatgaResult<string> reply = await Send(_store, new Sell("nothing"), First());

        Assert.Equal("There is no nothing.", reply.Error?.Message);
        Assert.Empty(_store.Log.Commands);
    }

    [Fact]
    public async Task An_error_of_a_repeat_is_recorded_so_that_a_late_first_attempt_gets_it_too()
    {
        (CatgaResult<string> refused, RunningCommand repeat) = await Run(_store, new Sell("nothing"), Repeat());

        CatgaResult<string> late = await Send(_store, new Sell("nothing"), First());

        Assert.Equal("There is no nothing.", refused.Error?.Message);
        Assert.Equal("There is no nothing.", late.Error?.Message);
        Assert.True(repeat.HasCertainResult);
        Assert.Single(_store.Log.Commands);
    }

    [Fact]
    public async Task The_same_id_for_another_command_is_refused()
    {
        await Send(_store, new Sell("tea"), First());

        CatgaResult<string> other = await Send(_store, new Sell("coffee"), Recording(mayHaveRun: false, digest: "11"));

        Assert.Equal(ClusterErrorCodes.IdReused, other.Error?.Code);
        Assert.Single(_store.Log.Commands);
    }

    [Fact]
    public async Task Commands_of_different_callers_can_have_the_same_id()
    {
        await Send(_store, new Sell("tea"), Recording(mayHaveRun: false, caller: "ann"));

        CatgaResult<string> bobs = await Send(_store, new Sell("tea"), Recording(mayHaveRun: true, caller: "bob"));
        CatgaResult<string> nobodys = await Send(_store, new Sell("tea"), Repeat());
        CatgaResult<string> anns = await Send(_store, new Sell("tea"), Recording(mayHaveRun: true, caller: "ann"));

        Assert.Equal(("sold 2", "sold 3", "sold 1"), (bobs.Value, nobodys.Value, anns.Value));
        Assert.Equal(3, _store.Log.Commands.Count);
    }

    [Fact]
    public async Task A_repeat_does_not_run_if_its_recorded_reply_may_have_been_removed()
    {
        using TestStore store = Open(options => options.InternalReplyBytes = 1);
        await Send(store, new Sell("tea"), First());
        await Send(store, new Sell("tea"), Recording(mayHaveRun: false, id: Guid.NewGuid()));

        (CatgaResult<string> reply, RunningCommand repeat) = await Run(store, new Sell("tea"), Repeat());

        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, reply.Error?.Code);
        Assert.False(repeat.HasCertainResult);
        Assert.Equal(2, store.Log.Commands.Count);
    }

    [Fact]
    public async Task A_first_attempt_that_is_older_than_the_stored_replies_is_rejected()
    {
        using TestStore store = Open(options => options.InternalReplyBytes = 1);
        await Send(store, new Sell("tea"), First());
        await Send(store, new Sell("tea"), Recording(mayHaveRun: false, id: Guid.NewGuid()));

        (_, RunningCommand late) = await Run(store, new Sell("tea"), First());

        Assert.True(late.IsWithdrawn);
        Assert.Equal(2, store.Log.Commands.Count);
    }

    [Fact]
    public async Task A_command_that_was_sent_after_the_last_removed_reply_runs()
    {
        using TestStore store = Open(options => options.InternalReplyBytes = 1);
        await Send(store, new Sell("tea"), Recording(mayHaveRun: false, id: Guid.NewGuid()));
        await Send(store, new Sell("tea"), Recording(mayHaveRun: false, id: Guid.NewGuid()));

        CatgaResult<string> reply = await Send(store, new Sell("tea"), Recording(mayHaveRun: true, since: 1));

        Assert.Equal("sold 3", reply.Value);
    }

    [Fact]
    public async Task A_reply_that_is_too_large_is_returned_but_not_recorded_and_a_repeat_does_not_run()
    {
        using TestStore store = Open(options => options.MaxReplyBytes = 5);
        CatgaResult<string> first = await Send(store, new Sell("tea"), First());

        CatgaResult<string> again = await Send(store, new Sell("tea"), Repeat());

        Assert.Equal("sold 1", first.Value);
        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, again.Error?.Code);
        Assert.Contains("The command was executed before", again.Error?.Message);
        Assert.Single(store.Log.Commands);
    }

    [Fact]
    public async Task A_repeat_is_refused_until_a_quorum_has_confirmed_the_leader()
    {
        _store.Log.StepDown();

        (_, RunningCommand repeat) = await Run(_store, new Sell("tea"), Repeat());

        Assert.True(repeat.IsWithdrawn);
        Assert.Empty(_store.Log.Commands);
    }

    [Fact]
    public async Task The_reply_of_a_command_that_was_not_forwarded_is_not_recorded()
    {
        _ = await _store.Get<IMediator>().SendAsync(new Sell("tea"), TestToken);

        Assert.Equal(0, _store.Machine.State[StoreTable.CommandReplies].Count);
    }

    private DeduplicationContext First() => Recording(mayHaveRun: false);

    private DeduplicationContext Repeat() => Recording(mayHaveRun: true);

    private DeduplicationContext Recording(
        bool mayHaveRun, string digest = Digest, Guid? id = null, long since = 0, string? caller = null) => new(
            new("shop.sell", id ?? _id) { Caller = caller, Digest = Convert.FromHexString(digest) }, RedeliveryPolicy.Sender, new(since), mayHaveRun);

    private static TestStore Open(Action<StoreOptions>? configure = null) =>
        new(configure: configure, more: services => services.AddSales());

    private static async Task<CatgaResult<string>> Send(TestStore store, Sell command, DeduplicationContext recording) =>
        (await Run(store, command, recording)).Reply;

    private static async Task<(CatgaResult<string> Reply, RunningCommand Command)> Run(
        TestStore store, Sell command, DeduplicationContext recording)
    {
        CommandContext context = new() { CommandId = recording.Key.MessageId, Timeout = TimeSpan.FromSeconds(10) };
        RunningCommand running = new(context, typeof(Sell), leadership: null) { Deduplication = recording };
        CommandOutcome<string> outcome = await store.Get<CommandExecutor>().RunAsync(
            running, (request, token) => store.Get<IMediator>().SendAsync(request, token), command, TestToken);
        return (outcome.Result, running);
    }
}
