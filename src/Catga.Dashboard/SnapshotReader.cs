using Catga.Cluster;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;
using Catga.Cluster.Owners;
using Catga.Cluster.SingletonTasks;
using Catga.Dashboard.Jobs;
using Catga.Dashboard.Messages;
using Catga.Dashboard.Queries;
using Catga.Dashboard.Requests;

namespace Catga.Dashboard;

/// <summary>Collects what one open page shows.</summary>
internal sealed class SnapshotReader(
    LeaderHistory history,
    NodeQueryRunner queries,
    RequestStatisticsReader requests,
    RunAndMessageStatistics statistics,
    TimeProvider clock,
    IClusterCoordinator? coordinator = null,
    IClusterOperations? operations = null,
    IBatchedLockClient? keys = null,
    ClaimDefinition? claim = null)
{
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, (NodeStatus Status, long At)> _answers = new(StringComparer.Ordinal);

    public async Task<Snapshot> ReadAsync(CancellationToken cancellationToken)
    {
        ClusterStatus? status = coordinator?.Status;
        IReadOnlyList<ClusterMember> members = NodeAddress.FindServers(coordinator);
        Task<IReadOnlyList<HeldLock>?> locks = ReadLocksAsync(status, cancellationToken);
        Task<KeyedTasks?> keyedTasks = KeyedTaskReader.ReadAsync(keys, queries, status, members, cancellationToken);
        Task<IReadOnlyList<ClaimsOfNode>?> claims = ReadClaimsAsync(status, cancellationToken);
        Task<string[]> endedTasks = ReadTasksOfLeaderAsync(EndedTasks.Report, status, members, cancellationToken);
        Task<string[]> unrunTasks = ReadTasksOfLeaderAsync(UnrunTasks.Report, status, members, cancellationToken);
        Task<(RequestRateAndLatency All, RequestRateAndLatency Forwarded)> traffic =
            requests.ReadTrafficAsync(members, cancellationToken);
        Task<IReadOnlyList<RequestStatisticsByName>?> byName = requests.ReadNamesAsync(members, cancellationToken);
        var readings = (
            Jobs: GetAsync(statistics.Jobs, cancellationToken),
            Runs: GetAsync(statistics.Queues, cancellationToken),
            Outbox: GetAsync(statistics.Outbox, cancellationToken),
            Received: GetAsync(statistics.Received, cancellationToken));
        NodeStatus?[] answers = await Task
            .WhenAll(members.Select(member => AskAsync(member, cancellationToken))).ConfigureAwait(false);
        CachedStatisticResult<JobsState> jobs = await readings.Jobs.ConfigureAwait(false);
        CachedStatisticResult<QueuesState> runs = await readings.Runs.ConfigureAwait(false);
        CachedStatisticResult<OutboxFigures> outbox = await readings.Outbox.ConfigureAwait(false);
        CachedStatisticResult<FailedDeliverySummary> received = await readings.Received.ConfigureAwait(false);
        (string Name, bool IsKnown)[] parts =
        [
            ("jobs", jobs.IsKnown), ("runs", runs.IsKnown), ("outbox", outbox.IsKnown), ("received", received.IsKnown),
        ];

        (RequestRateAndLatency all, RequestRateAndLatency forwarded) = await traffic.ConfigureAwait(false);
        return new Snapshot
        {
            Node = status?.NodeId ?? Environment.MachineName,
            Leader = status?.LeaderNodeId,
            Term = status?.Term ?? 0,
            Members = Describe(members, answers),
            Changes = history.Changes,
            Requests = all,
            Forwarded = forwarded,
            RequestsByName = await byName.ConfigureAwait(false),
            Jobs = jobs.Value,
            JobsFailure = jobs.Failure,
            Runs = runs.Value,
            RunsFailure = runs.Failure,
            ReceivedFailure = received.Failure,
            Unknown = [.. parts.Where(part => !part.IsKnown).Select(part => part.Name)],
            CountedSecondsAgo = new[] { jobs.Age, runs.Age, outbox.Age, received.Age }.Max().TotalSeconds,
            OutboxFailure = outbox.Failure,
            IsStateLost = status?.IsStateLost ?? false,
            HasLostMajority = HasLostMajority(status, members, answers),
            MissingMembers = status?.MissingMembers,
            Outbox = outbox.Value?.State,
            DeadLetters = statistics.Outbox is null ? null : outbox.Value?.DeadLetters ?? [],
            Received = received.Value,
            Locks = await locks.ConfigureAwait(false),
            KeyedTasks = await keyedTasks.ConfigureAwait(false),
            Claims = await claims.ConfigureAwait(false),
            EndedTasks = await endedTasks.ConfigureAwait(false),
            UnrunTasks = await unrunTasks.ConfigureAwait(false),
        };
    }

    private async Task<IReadOnlyList<ClaimsOfNode>?> ReadClaimsAsync(
        ClusterStatus? status, CancellationToken cancellationToken) =>
        claim is not null && keys is not null && status?.LeaderNodeId is not null
        && await queries.TryAsync<ClaimsOfNode[]>(token => new(keys.ListClaimsAsync(token)), cancellationToken)
            .ConfigureAwait(false) is { IsSuccess: true } found
            ? [.. found.Value.OrderBy(each => $"{each.Name}/{each.Node}", StringComparer.Ordinal)]
            : null;

    private static Member[] Describe(IReadOnlyList<ClusterMember> members, NodeStatus?[] answers)
    {
        long newest = answers.Max(answer => answer?.CommitIndex) ?? 0;
        return
        [
            .. members.Zip(answers, (member, answer) => new Member(
                member.NodeId ?? member.Endpoint, NodeAddress.Of(member), member.Role, answer?.Role, answer?.Term,
                answer is { CommitIndex: > 0 and var index } ? newest - index : null, answer?.IsDrained == true)),
        ];
    }

    private static Task<CachedStatisticResult<T>> GetAsync<T>(
        CachedStatistic<T>? statistic, CancellationToken cancellationToken)
        where T : class =>
        statistic?.GetAsync(cancellationToken)
        ?? Task.FromResult(new CachedStatisticResult<T>(Value: null, Failure: null, IsKnown: true, TimeSpan.Zero));

    // An engine without a log, such as a database, elects a leader without a majority of the nodes.
    private static bool HasLostMajority(
        ClusterStatus? status, IReadOnlyList<ClusterMember> members, IReadOnlyList<NodeStatus?> answers)
    {
        int voters = members.Count(member => member.IsVoter);
        int answering = members.Zip(answers).Count(each => each.First.IsVoter && each.Second is not null);
        return status is { LeaderNodeId: null, CommitIndex: > 0 } && answering * 2 <= voters;
    }

    /// <summary>Requests a node's status. Without a new response, the last one stays valid for a short time.</summary>
    private async Task<NodeStatus?> AskAsync(ClusterMember member, CancellationToken cancellationToken)
    {
        if (member is not { NodeId: { } name, IsHealthy: true })
            return null;

        CatgaResult<NodeStatus> answer = await queries
            .TryAsync(token => operations!.GetStatusAsync(name, token), cancellationToken).ConfigureAwait(false);
        lock (_answers)
        {
            if (answer.TryGetValue(out NodeStatus? status, out _))
                _answers[name] = (status, clock.GetTimestamp());
            return _answers.TryGetValue(name, out var last) && clock.GetElapsedTime(last.At) < MaxSilence
                ? last.Status
                : null;
        }
    }

    private async Task<string[]> ReadTasksOfLeaderAsync(
        string report, ClusterStatus? status, IReadOnlyList<ClusterMember> members, CancellationToken cancellationToken)
    {
        if (status?.LeaderNodeId is not { } leader)
            return [];

        IReadOnlyDictionary<string, string[]> reports = await queries.ReadReportsAsync(
            report, EndedTasksJson.Default.StringArray, members.Where(member => member.NodeId == leader),
            cancellationToken).ConfigureAwait(false);
        return reports.GetValueOrDefault(leader) ?? [];
    }

    private async Task<IReadOnlyList<HeldLock>?> ReadLocksAsync(
        ClusterStatus? status, CancellationToken cancellationToken)
    {
        if (operations is null)
            return null;

        if (status?.LeaderNodeId is null)
            return [];
        CatgaResult<IReadOnlyList<HeldLock>> answer =
            await queries.TryAsync(operations.GetLocksAsync, cancellationToken).ConfigureAwait(false);
        return answer.TryGetValue(out IReadOnlyList<HeldLock>? held, out CatgaError? error) ? [.. held]
            : error.Code == CatgaErrorCodes.Invalid ? null // This engine has no locks.
            : [];
    }
}
