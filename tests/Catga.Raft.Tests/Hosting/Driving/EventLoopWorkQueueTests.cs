using Catga.Raft.Hosting.Runtime;

namespace Catga.Raft.Tests.Hosting.Driving;

public sealed class EventLoopWorkQueueTests
{
    private readonly EventQueue _inbox = new();
    private readonly List<int> _turns = [];
    private List<Action> _work = [];
    private List<PendingProposal> _proposals = [];

    public EventLoopWorkQueueTests()
    {
        _inbox.SetIterationHandler(() => _turns.Add(Environment.CurrentManagedThreadId));
        _inbox.EndIteration(TimeSpan.MaxValue, holdsProposals: false);
    }

    [Fact]
    public void Work_runs_on_the_calling_thread_if_the_loop_is_idle()
    {
        Assert.True(_inbox.Perform(() => { }));

        Assert.Equal([Environment.CurrentManagedThreadId], _turns);
    }

    [Fact]
    public void Posted_work_is_left_to_the_loop_thread()
    {
        Assert.True(_inbox.Post(() => { }));

        Assert.Empty(_turns);
        _inbox.WaitForIteration(() => TimeSpan.Zero);
        _inbox.Take(ref _work);
        Assert.Single(_work);
    }

    [Fact]
    public void Work_that_arrives_during_an_iteration_waits_for_the_loop_thread()
    {
        _inbox.Perform(() => { });
        _inbox.Take(ref _work);

        Assert.True(_inbox.Perform(() => { }));
        Assert.True(_inbox.Perform(Proposal()));
        _inbox.EndIteration(TimeSpan.MaxValue, holdsProposals: false);

        Assert.Single(_turns);
        _inbox.WaitForIteration(() => TimeSpan.Zero);
        _inbox.TakeProposals(ref _proposals);
        Assert.Single(_proposals);
    }

    [Fact]
    public void Batched_proposals_start_no_iteration_before_the_batch_is_due()
    {
        _inbox.Perform(() => { });
        _inbox.Take(ref _work);
        _inbox.EndIteration(TimeSpan.FromSeconds(4), holdsProposals: true);

        _inbox.Perform(Proposal());

        Assert.Single(_turns);
        _inbox.WaitForIteration(() => TimeSpan.FromSeconds(4));
        _inbox.TakeProposals(ref _proposals);
        Assert.Single(_proposals);
    }

    [Fact]
    public void A_closed_inbox_rejects_work_and_does_not_block_the_loop_thread()
    {
        _inbox.Close();

        Assert.False(_inbox.Perform(() => { }));
        Assert.False(_inbox.Perform(Proposal()));
        Assert.False(_inbox.Post(() => { }));
        _inbox.WaitForIteration(() => TimeSpan.Zero);
        Assert.Empty(_turns);
    }

    private static PendingProposal Proposal() => new(default, ended: () => { });
}
