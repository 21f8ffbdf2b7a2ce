using Catga.Cluster.Engines;

namespace Catga.Cluster.Membership;

/// <summary>
/// Changes the members on the leader: it follows the list of an <see cref="IMemberSource"/>, and revokes the votes of
/// failed members. It runs only if the application has a member source or a failure detector.
/// </summary>
internal sealed class MembershipTask(
    IClusterCoordinator coordinator,
    IClusterEngine engine,
    MemberChangeRunner changes,
    MembershipOptions options,
    IMemberSource? source,
    IReadOnlyCollection<string> permanentMembers,
    IFailureDetector? detector,
    TimeProvider clock,
    ILogger<MembershipTask> logger)
    : SingletonTaskRunner(coordinator, logger, clock: clock)
{
    private readonly TimeProvider _clock = clock;
    private string? _lastProblem;

    internal override bool IsBuiltIn => true;

    protected override string TaskName => "cluster membership";

    public override Task StartAsync(CancellationToken cancellationToken) =>
        source is null && detector is null ? Task.CompletedTask : base.StartAsync(cancellationToken);

    protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken)
    {
        // A new leader measures silence only from its election, so it never acts too early.
        MemberDowntimeTracker downtime = new();
        using IDisposable subscription = engine.OnChanged(() => Observe(downtime));
        while (true)
        {
            if (source is not null)
                await FollowAsync(source, downtime, cancellationToken).ConfigureAwait(false);
            if (detector is not null
                && MembershipChangePlanner.FindFailed(Observe(downtime), detector, options.MinVoters) is { } failed)
            {
                _ = changes.StartAsync(MemberChange.Demote, failed);
            }

            await Task.Delay(options.CheckInterval, _clock, cancellationToken).ConfigureAwait(false);
        }
    }

    private IReadOnlyList<(ClusterMember Member, TimeSpan Silence)> Observe(MemberDowntimeTracker downtime) =>
        downtime.Observe(engine.Status.Members, _clock.GetElapsedTime(0));

    // A change may take long, for example until a new node runs, so this method does not wait for it.
    private async Task FollowAsync(
        IMemberSource from, MemberDowntimeTracker downtime, CancellationToken cancellationToken)
    {
        if (await ReadAsync(from, cancellationToken).ConfigureAwait(false) is not { } listed)
            return;
        foreach ((MemberChange change, string member) in
            MembershipChangePlanner.Compare(listed, Observe(downtime), options.RemoveAfter, permanentMembers))
        {
            _ = changes.StartAsync(change, member);
        }
    }

    /// <summary>Reads the list of members.</summary>
    /// <returns>The addresses; null if the list cannot be used.</returns>
    private async ValueTask<string[]?> ReadAsync(IMemberSource from, CancellationToken cancellationToken)
    {
        string? problem = null;
        List<string> listed = [];
        try
        {
            foreach (string member in await from.GetMembersAsync(cancellationToken).ConfigureAwait(false))
            {
                if (Endpoints.Check(member, out Uri? address) is { } wrong)
                    problem = $"It contains '{member}'; each member {wrong}.";
                else
                    listed.Add(Endpoints.Format(address!));
            }

            if (problem is null && !engine.Status.Members.Any(member => listed.Contains(member.Endpoint)))
                problem = $"It contains none of the current members: {string.Join(", ", listed)}.";
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            problem = failure.Message;
        }

        if (problem != _lastProblem && problem is not null)
            MembershipLog.ListUnusable(logger, problem);
        else if (problem != _lastProblem)
            MembershipLog.ListUsable(logger);
        _lastProblem = problem;
        return problem is null ? [.. listed] : null;
    }
}
