using Catga.Cluster.Engines;

namespace Catga.Cluster.Membership;

/// <summary>Applies membership changes while this node leads. A repeated request joins the running change.</summary>
internal sealed class MemberChangeRunner(IClusterEngine engine, ILogger<MemberChangeRunner> logger)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(MemberChange Change, string Member), Task<CatgaError?>> _runningChanges = [];

    /// <summary>Starts a change, or returns the one that is in progress.</summary>
    /// <param name="change">What happens to the member.</param>
    /// <param name="member">The address of a node to add; otherwise the name of a member.</param>
    /// <returns>Null when the members are as requested; otherwise the reason.</returns>
    public Task<CatgaError?> StartAsync(MemberChange change, string member)
    {
        lock (_lock)
        {
            if (_runningChanges.TryGetValue((change, member), out Task<CatgaError?>? running))
                return running;
            return _runningChanges[(change, member)] = Task.Run(() => RunAsync(change, member));
        }
    }

    // The engine ends the wait when this node stops leading.
    private async Task<CatgaError?> RunAsync(MemberChange change, string member)
    {
        MembershipLog.Changing(logger, change, member);
        CatgaError? refusal;
        try
        {
            refusal = await engine.ChangeMemberAsync(change, member, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            refusal = CatgaError.Unavailable(failure.Message);
        }

        if (refusal is null)
            MembershipLog.Changed(logger, change, member);
        else
            MembershipLog.NotChanged(logger, change, member, refusal.Message);
        lock (_lock)
            _runningChanges.Remove((change, member));
        return refusal;
    }
}

/// <summary>Event IDs 3700 to 3799.</summary>
internal static partial class MembershipLog
{
    [LoggerMessage(EventId = 3700, Level = LogLevel.Information,
        Message = "The leader is changing the cluster members: {Change} {Member}")]
    internal static partial void Changing(ILogger logger, MemberChange change, string member);

    [LoggerMessage(EventId = 3701, Level = LogLevel.Information,
        Message = "The cluster members were changed: {Change} {Member}")]
    internal static partial void Changed(ILogger logger, MemberChange change, string member);

    [LoggerMessage(EventId = 3702, Level = LogLevel.Warning,
        Message = "The cluster members were not changed: {Change} {Member}. {Reason}")]
    internal static partial void NotChanged(ILogger logger, MemberChange change, string member, string reason);

    [LoggerMessage(EventId = 3703, Level = LogLevel.Warning,
        Message = "The member list cannot be used, so the cluster members are unchanged. {Reason}")]
    internal static partial void ListUnusable(ILogger logger, string reason);

    [LoggerMessage(EventId = 3704, Level = LogLevel.Information, Message = "The cluster member list can be used again")]
    internal static partial void ListUsable(ILogger logger);
}
