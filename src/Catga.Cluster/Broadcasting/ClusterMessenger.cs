using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Sending;
using Catga.Messaging;

namespace Catga.Cluster.Broadcasting;

/// <summary>Sends messages to nodes over the transport that forwards commands to the leader.</summary>
internal sealed class ClusterMessenger(
    IClusterCoordinator coordinator,
    NodeSender nodes,
    CommandSender sender,
    CommandSerializer serializer,
    CommandCallerResolver caller,
    MessageWriter writer,
    IOptions<RaftClusterConfiguration> cluster,
    TimeProvider clock)
    : IClusterMessenger
{
    public async ValueTask<NodeAnswer<TResponse>> SendToNodeAsync<TResponse>(
        string nodeId, IRequest<TResponse> request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(nodeId);
        if (coordinator.Members.FirstOrDefault(member => member.NodeId == nodeId) is not { } receiver)
            return Refuse<TResponse>(nodeId, CatgaError.NotFound($"node '{nodeId}' in the cluster"));
        return Write(request, out ForwardedCommand? command) is { } refusal
            ? Refuse<TResponse>(nodeId, refusal)
            : await SendAsync<TResponse>(receiver, command!, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask<NodeAnswer<TResponse>> SendToLeaderAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default)
    {
        if (Write(request, out ForwardedCommand? command) is { } refusal)
            return Refuse<TResponse>(nodeId: null, refusal);

        ForwardedCommandResponse response =
            await sender.SendAsync(command!, new(Leader: null), cancellationToken).ConfigureAwait(false);
        return Read<TResponse>(response.Node, command!, response);
    }

    public async ValueTask<IReadOnlyList<NodeAnswer<TResponse>>> SendToAllAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default)
    {
        IReadOnlyList<ClusterMember> members = coordinator.Members;
        if (Write(request, out ForwardedCommand? command) is { } refusal)
            return [.. members.Select(member => Refuse<TResponse>(NameOf(member), refusal))];
        return await Task.WhenAll(members.Select(
            member => SendAsync<TResponse>(member, command!, cancellationToken).AsTask())).ConfigureAwait(false);
    }

    public ValueTask<NodeAnswer<Unit>> PublishToNodeAsync(
        string nodeId, INotification notification, CancellationToken cancellationToken = default) =>
        SendToNodeAsync(nodeId, Wrap(notification), cancellationToken);

    public ValueTask<NodeAnswer<Unit>> PublishToLeaderAsync(
        INotification notification, CancellationToken cancellationToken = default) =>
        SendToLeaderAsync(Wrap(notification), cancellationToken);

    public ValueTask<IReadOnlyList<NodeAnswer<Unit>>> PublishToAllAsync(
        INotification notification, CancellationToken cancellationToken = default) =>
        SendToAllAsync(Wrap(notification), cancellationToken);

    // The command carries the trace and headers. Omitting them here keeps the envelope identical when it is resent.
    private DeliverMessage Wrap(INotification notification)
    {
        MessageEnvelope envelope = writer.Write(notification) with
        {
            TraceParent = null, TraceState = null, Headers = MessageHeaders.None,
        };
        return notification is IIdentified { MessageId: var id } && id != Guid.Empty
            ? new DeliverMessage(envelope with { Id = id })
            : new DeliverMessage(envelope);
    }

    private CatgaError? Write<TResponse>(IRequest<TResponse> request, out ForwardedCommand? command)
    {
        ArgumentNullException.ThrowIfNull(request);
        CommandContext context = CommandContext.Of(request, cluster.Value.Forwarding.Timeout, caller, clock);
        return serializer.Write(request, typeof(TResponse), context, out command);
    }

    private async ValueTask<NodeAnswer<TResponse>> SendAsync<TResponse>(
        ClusterMember receiver, ForwardedCommand command, CancellationToken cancellationToken)
    {
        command = command with { Recipient = receiver.NodeId };
        ForwardedCommandResponse response =
            await nodes.SendAsync(receiver, command, cancellationToken).ConfigureAwait(false);
        return Read<TResponse>(NameOf(receiver), command, response);
    }

    private NodeAnswer<TResponse> Read<TResponse>(
        string? nodeId, ForwardedCommand command, ForwardedCommandResponse response) => new(
        nodeId,
        response.Outcome switch
        {
            ForwardedOutcome.Succeeded or ForwardedOutcome.Failed => MessageOutcome.Executed,
            ForwardedOutcome.Unknown => MessageOutcome.Unknown,
            _ => MessageOutcome.NotExecuted,
        },
        serializer.Read<TResponse>(command, response));

    private static string NameOf(ClusterMember member) => member.NodeId ?? member.Endpoint;

    private static NodeAnswer<TResponse> Refuse<TResponse>(string? nodeId, CatgaError error) =>
        new(nodeId, MessageOutcome.NotExecuted, error);
}
