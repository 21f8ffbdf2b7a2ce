using Catga.Cluster.Engines;

namespace Catga.Cluster.Leadership;

/// <summary>
/// Hands leadership over. It first stops admitting commands, tells background tasks to finish, and waits for the work
/// that is still running.
/// </summary>
internal sealed class LeadershipHandOver(
    IClusterEngine engine,
    OwnLeadershipTracker tracker,
    DrainedNodes drained,
    ChangeSignal changed,
    TimeProvider clock,
    ILogger logger)
{
    public async ValueTask<CatgaResult<Unit>> RunAsync(
        string? successor, TimeSpan longest, CancellationToken cancellationToken)
    {
        if (engine.OngoingLeadership is not null
            && !drained.ChooseSuccessor(successor, engine.Status).TryGetValue(out successor, out CatgaError? conflict))
        {
            return conflict;
        }

        if (tracker.BeginToEnd() is not { } leadershipTerm)
        {
            return engine.OngoingLeadership is null
                ? ClusterErrors.NotLeader(engine.Status.LeaderEndpoint)
                : CatgaError.Unavailable("Leadership is already being handed over.");
        }

        bool isHandedOver = false;
        try
        {
            changed.Fire();
            LeadershipLog.HandingOver(logger, successor ?? "another node");
            await leadershipTerm.Work.EndAsync().ConfigureAwait(false);
            await AwaitAsync(leadershipTerm.Work, longest, cancellationToken).ConfigureAwait(false);
            CatgaError? refusal = await engine.StepDownAsync(successor, cancellationToken).ConfigureAwait(false);
            isHandedOver = refusal is null;
            return refusal is null ? CatgaResult.Success() : refusal;
        }
        finally
        {
            if (!isHandedOver)
            {
                await tracker.ResumeAsync(leadershipTerm).ConfigureAwait(false);
                changed.Fire();
            }
        }
    }

    // Work that does not end in time is cancelled when this node stops leading.
    private async Task AwaitAsync(InFlightWorkTracker work, TimeSpan longest, CancellationToken cancellationToken)
    {
        try
        {
            await work.WhenIdleAsync().WaitAsync(longest, clock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LeadershipLog.WorkGoesOn(logger, longest);
        }
    }
}
