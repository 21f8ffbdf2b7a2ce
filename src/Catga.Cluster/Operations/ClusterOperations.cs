using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Cluster.Leadership;
using Catga.Outbox;

namespace Catga.Cluster.Operations;

/// <summary>Sends operator requests to the nodes that can handle them.</summary>
internal sealed class ClusterOperations(IClusterMessenger messenger, IOutboxDeadLetters? deadLetters = null)
    : IClusterOperations
{
    public async ValueTask<CatgaResult<NodeStatus>> GetStatusAsync(
        string nodeId, CancellationToken cancellationToken = default) =>
        (await messenger.SendToNodeAsync(nodeId, new GetNodeStatus(), cancellationToken).ConfigureAwait(false)).Result;

    public async ValueTask<CatgaResult<IReadOnlyList<HeldLock>>> GetLocksAsync(
        CancellationToken cancellationToken = default) =>
        (await messenger.SendToLeaderAsync(new ListLocks(), cancellationToken).ConfigureAwait(false)).Result;

    public async ValueTask<CatgaResult<Unit>> ReplayDeadLetterAsync(
        Guid messageId, CancellationToken cancellationToken = default) =>
        deadLetters is TenantOutboxOperations outbox
        && await outbox.CheckOwnerAsync(messageId, cancellationToken).ConfigureAwait(false) is { } notFound
            ? notFound
            : (await messenger.SendToLeaderAsync(new ReplayDeadLetter(messageId), cancellationToken)
                .ConfigureAwait(false)).Result;
}

/// <summary>Asks a node for its status. <see cref="MembershipClient"/> sends it too.</summary>
[MessageName(Name)]
internal sealed record GetNodeStatus : IQuery<NodeStatus>
{
    public const string Name = "catga.status.v1";
}

internal sealed class GetNodeStatusHandler(IClusterCoordinator coordinator, DrainedNodes drained)
    : IRequestHandler<GetNodeStatus, NodeStatus>
{
    public ValueTask<CatgaResult<NodeStatus>> HandleAsync(GetNodeStatus request, CancellationToken cancellationToken)
    {
        ClusterStatus status = coordinator.Status;
        return new(new NodeStatus(status.Role, status.Term, status.CommitIndex) { IsDrained = drained.IncludesSelf });
    }
}

/// <summary>Asks the leader for the held locks. The lock service handles it.</summary>
[MessageName("catga.locks.v1")]
internal sealed record ListLocks : IQuery<IReadOnlyList<HeldLock>>;

[MessageName("catga.dead_letter.replay.v1")]
internal sealed record ReplayDeadLetter(Guid Id) : ICommand;

internal sealed class ReplayDeadLetterHandler(IOutboxDeadLetters? deadLetters = null)
    : IRequestHandler<ReplayDeadLetter>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ReplayDeadLetter request, CancellationToken cancellationToken) =>
        TenantOutboxOperations.Unrestricted(deadLetters)?.ReplayAsync(request.Id, cancellationToken)
        ?? new(CatgaError.NotFound("outbox with dead letters"));
}

[MessageName("catga.dead_letter.discard.v1")]
internal sealed record DiscardDeadLetter(Guid Id) : ICommand;

/// <summary>Asks the leader to republish all dead letters.</summary>
[MessageName("catga.dead_letters.replay.v1")]
internal sealed record ReplayDeadLetters : ICommand;

internal sealed class DeadLettersHandler(IOutboxOperations? outbox = null)
    : IRequestHandler<DiscardDeadLetter>, IRequestHandler<ReplayDeadLetters>
{
    private static readonly CatgaError NoOutbox = CatgaError.NotFound("outbox with dead letters");

    private readonly IOutboxOperations? _outbox = TenantOutboxOperations.Unrestricted(outbox);

    public ValueTask<CatgaResult<Unit>> HandleAsync(DiscardDeadLetter request, CancellationToken cancellationToken) =>
        _outbox?.DiscardAsync(request.Id, cancellationToken) ?? new(NoOutbox);

    public async ValueTask<CatgaResult<Unit>> HandleAsync(
        ReplayDeadLetters request, CancellationToken cancellationToken)
    {
        if (_outbox is null)
            return NoOutbox;
        CatgaResult<int> replayed = await _outbox.ReplayAllAsync(cancellationToken).ConfigureAwait(false);
        return replayed.Error is { } error ? error : Unit.Value;
    }
}

/// <summary>Asks a node for one of its <see cref="NodeReports"/>, which is JSON.</summary>
[MessageName("catga.report.v1")]
internal sealed record GetReport(string Name) : IQuery<string>;

internal sealed class GetReportHandler(NodeReports reports) : IRequestHandler<GetReport, string>
{
    public ValueTask<CatgaResult<string>> HandleAsync(GetReport request, CancellationToken cancellationToken) =>
        new(reports.Read(request.Name) is { } report ? report : CatgaError.NotFound($"report {request.Name}"));
}

// An application can write roles as names or as numbers, and this converter reads both.
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, Converters = [typeof(JsonStringEnumConverter<ClusterRole>)])]
[JsonSerializable(typeof(GetNodeStatus))]
[JsonSerializable(typeof(NodeStatus))]
[JsonSerializable(typeof(ListLocks))]
[JsonSerializable(typeof(IReadOnlyList<HeldLock>))]
[JsonSerializable(typeof(ReplayDeadLetter))]
[JsonSerializable(typeof(DiscardDeadLetter))]
[JsonSerializable(typeof(ReplayDeadLetters))]
[JsonSerializable(typeof(ChangeWaitingMessage))]
[JsonSerializable(typeof(GetReport))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(Unit))]
internal sealed partial class OperationsJson : JsonSerializerContext;
