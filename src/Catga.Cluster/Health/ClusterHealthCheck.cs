using Catga.Background;
using Catga.Cluster.Engines;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.Leadership;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.Health;

/// <summary>
/// Reports whether this node knows a leader and can forward to it, counts as a member, has received the data, and can
/// store more of it.
/// </summary>
/// <remarks>
/// A node that has just started knows neither the leader nor the newest data. The check waits for both. If that depends
/// on other nodes, or the problem is known, the check returns before a probe would time out.
/// </remarks>
internal sealed class ClusterHealthCheck(
    IClusterCoordinator coordinator,
    IClusterEngine engine,
    TimeProvider clock,
    SingletonTaskNames? tasks = null,
    LeaderProbeState? probe = null,
    DrainedNodes? drained = null,
    IOptions<RaftClusterConfiguration>? cluster = null)
    : IHealthCheck
{
    public const string Name = "cluster";

    private const string EntriesBehind = "EntriesBehind";
    private const string TasksNotRunning = "TasksNotRunning";
    private const string FilesLost = "This node's files were deleted or replaced, so it loses its data when it stops. "
        + "Before you restart any node, follow the steps of event 2110 in its log";

    private static readonly TimeSpan StartupTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);

    private volatile bool _hasCaughtUp;

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        bool isAlone = coordinator is { Members.Count: <= 1, Status.MissingMembers: null };
        TimeSpan longest = isAlone ? StartupTimeout : MaxWait;
        using TimeLimit limit = new(longest, clock, cancellationToken);
        try
        {
            if (coordinator.Status is { IsStarting: true, IsStateLost: false })
                await coordinator.WaitForLeaderAsync(limit.Token).ConfigureAwait(false);

            // Once is enough: from then on, the leader keeps this node up to date.
            if (!_hasCaughtUp && coordinator.Status.LeaderNodeId is not null)
                _hasCaughtUp = await engine.CatchUpAsync(limit.Token).ConfigureAwait(false) is null;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The wait timed out. The result below reports what is missing.
        }

        // A node with lost files stays in service, because all nodes can be affected, and a restart loses their data.
        HealthCheckResult result = Evaluate(coordinator.Status);
        if (engine.Status.AreFilesLost)
        {
            return result.Status != HealthStatus.Unhealthy
                ? HealthCheckResult.Degraded(FilesLost, data: result.Data)
                : HealthCheckResult.Unhealthy(FilesLost, data: result.Data);
        }

        // The node stays in service, because its data may have been left on purpose.
        return result.Status == HealthStatus.Healthy
            && (engine.Status.UnusedNodeFolderWarning ?? FindDegradation(result.Data)) is { } problem
                ? HealthCheckResult.Degraded(problem, data: result.Data)
                : result;
    }

    // These conditions have no operation to reject, so they change the status.
    private static string? FindDegradation(IReadOnlyDictionary<string, object> facts) =>
        facts.TryGetValue(EntriesBehind, out object? entries)
            ? $"This node is {entries} log entries behind the leader"
        : facts.TryGetValue(TasksNotRunning, out object? names)
            ? $"No node runs these singleton tasks, because the leader does not have them: {names}"
        : null;

    private HealthCheckResult Evaluate(ClusterStatus view)
    {
        Dictionary<string, object> facts = new(StringComparer.Ordinal)
        {
            ["NodeId"] = view.NodeId,
            ["IsLeader"] = view.IsSelf,
            ["LeaderEndpoint"] = view.LeaderEndpoint ?? "none",
        };
        if (view.LeadershipTerm?.EndedTasks is { IsEmpty: false } ended)
            facts["EndedTasks"] = string.Join(", ", ended);
        if (!view.IsSelf && tasks?.MissingOnLeader is [_, ..] missingTasks)
            facts[TasksNotRunning] = string.Join(", ", missingTasks);
        if (engine.Status.EntriesBehind is > 0 and var entries)
            facts[EntriesBehind] = entries;
        MemberRole? role = coordinator.Members.FirstOrDefault(member => member.NodeId == view.NodeId)?.Role;
        return view switch
        {
            { IsStateLost: true } => HealthCheckResult.Unhealthy(
                "Too many nodes have lost their data", data: facts),
            _ when engine.Status.IsDiskHanging => HealthCheckResult.Unhealthy(
                "This node's disk is not responding", data: facts),
            { LeadershipTerm.WriteRefusal: { } refusal } => HealthCheckResult.Unhealthy(
                $"This leader's writes are being rejected. {refusal}", data: facts),

            // A node with a server stays in service, so that a rolling update can add a task.
            _ when cluster?.Value.HasNoServer == true && facts.TryGetValue(TasksNotRunning, out object? names) =>
                HealthCheckResult.Unhealthy(
                    $"This worker cannot lead, and the leader does not have its singleton tasks: {names}", data: facts),
            { IsSelf: true } => HealthCheckResult.Healthy("This node is the leader", facts),
            { LeaderNodeId: not null } when role is null => HealthCheckResult.Unhealthy(
                "This node is not a member of the cluster", data: facts),
            { LeaderNodeId: not null } when role == MemberRole.CatchingUp || !_hasCaughtUp =>
                HealthCheckResult.Unhealthy("This node is still receiving the data", data: facts),

            // The node stays in service, because it can still do everything that needs no leader.
            { LeaderEndpoint: { } leader } when probe?.FindProblem(leader) is { } problem =>
                HealthCheckResult.Degraded($"This node cannot forward commands to the leader. {problem}", data: facts),
            { LeaderNodeId: not null } => HealthCheckResult.Healthy("Cluster has a leader", facts),
            { HasQuorum: true } => HealthCheckResult.Degraded("Leadership is being handed over", data: facts),
            { HasLostQuorum: true } => HealthCheckResult.Unhealthy(
                engine.Status.Problem ?? "The leader has no quorum", data: facts),
            { MissingMembers: { } missing } => HealthCheckResult.Unhealthy(missing, data: facts),
            _ when drained is { IncludesSelf: true } => HealthCheckResult.Unhealthy(
                "No leader elected in cluster. This node is drained; resume it so that it can lead", data: facts),
            _ => HealthCheckResult.Unhealthy("No leader elected in cluster", data: facts),
        };
    }
}
