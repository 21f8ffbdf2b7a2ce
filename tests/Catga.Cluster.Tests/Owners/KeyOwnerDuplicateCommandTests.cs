using Catga.Cluster.DependencyInjection;
using Catga.Jobs;
using Catga.Testing;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Owners;

/// <summary>What an owner does when it gets the ID of a command that it has run without a transaction.</summary>
public sealed class KeyOwnerDuplicateCommandTests
{
    private readonly Unlock _command = new("a", Guid.NewGuid());

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private CommandContext FromFile => new() { CommandId = _command.MessageId, Origin = "file", Timeout = TimeSpan.FromMinutes(1) };

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_resend_reaches_a_device_that_has_returned_to_the_node_that_interrupted_its_command(int nodes)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes);
        TestNode home = cluster.Nodes[^1];
        Charger silent = Silent();
        await home.ClaimAsync("a", silent);
        Task<CatgaResult<string>> interrupted = cluster.Leader.SendAsync(_command, TestToken);
        await silent.Reached.Task.WaitAsync(TestToken);
        await cluster.Leader.ClaimAsync("a", new("away"));
        Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await interrupted).Error?.Code);

        Charger returned = new("returned");
        await home.ClaimAsync("a", returned);

        foreach (TestNode node in cluster.Nodes)
            Assert.Equal("returned", (await node.SendAsync(_command, TestToken)).Value);
        Assert.Single(returned.Users);
    }

    [Theory]
    [InlineData(CatgaErrorCodes.Unavailable, 2)]
    [InlineData(CatgaErrorCodes.TimedOut, 2)]
    [InlineData(ClusterErrorCodes.NoLeader, 2)]
    [InlineData(ClusterErrorCodes.OutcomeUnknown, 2)]
    [InlineData(CatgaErrorCodes.NotFound, 1)]
    [InlineData(CatgaErrorCodes.Conflict, 1)]
    public async Task A_resend_runs_the_handler_again_only_after_a_transient_error(string code, int runs)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        Charger charger = new("a", (_, _) => Task.FromResult<CatgaResult<string>>(new CatgaError(code, "It has failed.")));
        await cluster.Nodes[1].ClaimAsync("a", charger);

        Assert.Equal(code, (await cluster.Nodes[0].SendAsync(_command, TestToken)).Error?.Code);
        Assert.Equal(code, (await cluster.Nodes[2].SendAsync(_command, TestToken)).Error?.Code);

        Assert.Equal(runs, charger.Users.Count);
    }

    [Fact]
    public async Task A_resend_runs_the_handler_again_after_an_exception()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        await cluster.Nodes[1].ClaimAsync("a", Broken());
        Assert.Equal(CatgaErrorCodes.HandlerFailed, (await cluster.Leader.SendAsync(_command, TestToken)).Error?.Code);

        await cluster.Nodes[1].ClaimAsync("a", new("new"));

        Assert.Equal("new", (await cluster.Leader.SendAsync(_command, TestToken)).Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_exception_after_the_end_of_the_claim_is_an_unknown_outcome_unless_it_is_forwarded(bool isForwarded)
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes: 2, services =>
        {
            if (isForwarded)
                services.AddForwardedException<IOException, string>(static failure => failure.Message, static text => new(text));
        });
        Charger leaving = new("leaving", async (_, token) =>
        {
            await new TaskCompletionSource().Task.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new IOException("The socket is closed.");
        });
        KeyClaim claim = await cluster.Leader.ClaimAsync("a", leaving);
        Task<CatgaResult<string>> interrupted = cluster.Followers[0].SendAsync(_command, TestToken);
        await leaving.Reached.Task.WaitAsync(TestToken);

        await claim.DisposeAsync();

        if (isForwarded)
            await Assert.ThrowsAsync<IOException>(() => interrupted);
        else
            Assert.Equal(ClusterErrorCodes.OutcomeUnknown, (await interrupted).Error?.Code);
        await cluster.Leader.ClaimAsync("a", new("returned"));
        Assert.Equal("returned", (await cluster.Followers[0].SendAsync(_command, TestToken)).Value);
    }

    [Fact]
    public async Task A_resend_runs_the_handler_again_after_the_store_has_refused_a_former_owner()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        TaskCompletionSource moved = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Charger stubborn = new("old", async (mediator, _) =>
        {
            await moved.Task;
            return await Charger.CountAsync(mediator);
        });
        await cluster.Nodes[1].ClaimAsync("a", stubborn);
        Task<CatgaResult<string>> late = cluster.Leader.SendAsync(_command, TestToken);
        await stubborn.Reached.Task.WaitAsync(TestToken);
        await cluster.Nodes[1].ClaimAsync("a", new("new", (mediator, _) => Charger.CountAsync(mediator)));
        moved.SetResult();
        Assert.Equal(CatgaErrorCodes.Fenced, (await late).Error?.Code);

        Assert.Equal("1", (await cluster.Leader.SendAsync(_command, TestToken)).Value);
    }

    [Fact]
    public async Task A_resend_runs_the_handler_again_after_a_transient_error_in_a_result_type()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(configure: services => services
            .AddRequestHandler<Probe, Reading, ProbeHandler>()
            .AddPipelineBehavior<Probe, Reading, ForwardToOwnerBehavior<Probe, Reading>>(BehaviorOrder.ForwardToOwner));
        Charger charger = new("a");
        await cluster.Nodes[1].ClaimAsync("a", charger);
        Probe probe = new("a", Guid.NewGuid());

        foreach (int expected in (int[])[1, 2, 2])
            Assert.Equal(new Reading(expected), (await cluster.Leader.SendAsync(probe, TestToken)).Value);
    }

    [Fact]
    public async Task A_command_from_a_custom_source_can_be_resubmitted_when_its_device_has_connected()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        ICommandReceiver receiver = cluster.Nodes[1].Services.GetRequiredService<ICommandReceiver>();
        Assert.Equal(ClusterErrorCodes.NoOwner, (await receiver.ReceiveAsync(_command, FromFile, TestToken)).Error?.Code);

        await cluster.Nodes[2].ClaimAsync("a", new("connected"));

        Assert.Equal("connected", (await receiver.ReceiveAsync(_command, FromFile, TestToken)).Value);
    }

    [Fact]
    public async Task A_command_from_a_custom_source_runs_again_after_an_exception()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync();
        ICommandReceiver receiver = cluster.Nodes[1].Services.GetRequiredService<ICommandReceiver>();
        await cluster.Nodes[2].ClaimAsync("a", Broken());
        Assert.Equal(CatgaErrorCodes.HandlerFailed, (await receiver.ReceiveAsync(_command, FromFile, TestToken)).Error?.Code);

        await cluster.Nodes[2].ClaimAsync("a", new("new"));

        Assert.Equal("new", (await receiver.ReceiveAsync(_command, FromFile, TestToken)).Value);
    }

    [Fact]
    public async Task Each_interrupted_attempt_of_a_run_counts_and_the_next_one_reaches_the_device_on_the_same_node()
    {
        await using TestCluster cluster = await KeyOwnerTestCluster.StartAsync(nodes: 1, services => services.AddJobs());
        Charger charger = Silent();
        await cluster.Leader.ClaimAsync("a", charger);
        await using AsyncServiceScope scope = cluster.Leader.Services.CreateAsyncScope();
        IJobScheduler jobs = scope.ServiceProvider.GetRequiredService<IJobScheduler>();
        Guid id = (await jobs.EnqueueAsync(_command, cancellationToken: TestToken)).GetValueOrThrow();

        // Three attempts without a response would mark the command as one that crashes its process.
        const int Interruptions = 4;
        for (int attempt = 1; attempt <= Interruptions; attempt++)
        {
            await charger.Reached.Task.WaitAsync(TestToken);
            await cluster.Leader.ClaimAsync("a", charger = attempt < Interruptions ? Silent() : new("working"));
            JobRun waiting = await EndOfAttemptAsync(attempt);
            Assert.Equal((JobRunState.Waiting, attempt), (waiting.State, waiting.Failures));
            Assert.Equal(1, (await jobs.RetryRunsAsync(new() { IsRetried = true }, TestToken)).Value);
        }

        Assert.Equal(JobRunState.Succeeded, (await EndOfAttemptAsync(Interruptions + 1)).State);

        Task<JobRun> EndOfAttemptAsync(int attempt) => Poll.UntilAsync($"attempt {attempt} has ended", async () =>
            (await jobs.FindRunAsync(id, TestToken)).Value is { State: not JobRunState.Running } run && run.Starts == attempt
                ? run
                : null);
    }

    private static Charger Broken() => new("broken", (_, _) => throw new IOException("The socket is closed."));

    private static Charger Silent() =>
        new("silent", (_, token) => new TaskCompletionSource<CatgaResult<string>>().Task.WaitAsync(token));

    internal sealed record Probe(string ChargerId, Guid MessageId) : ICommand<Reading>, IIdentified;

    /// <summary>The first reading of a charger is a failure.</summary>
    internal sealed record Reading(int Number) : IResultType
    {
        public CatgaError? ToError() => Number == 1 ? CatgaError.Unavailable("The charger is starting.") : null;
    }

    [NotRegistered]
    [ForwardToOwner<Charger>(nameof(Probe.ChargerId))]
    internal sealed class ProbeHandler(IOwnedKey<Charger> charger) : IRequestHandler<Probe, Reading>
    {
        public ValueTask<CatgaResult<Reading>> HandleAsync(Probe request, CancellationToken cancellationToken)
        {
            charger.State.Users.Enqueue(null);
            return new(new Reading(charger.State.Users.Count));
        }
    }
}
