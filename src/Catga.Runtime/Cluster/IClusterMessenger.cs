using Catga.Dispatch;

namespace Catga.Cluster;

/// <summary>Sends requests and notifications between nodes. You can use it on any node.</summary>
/// <remarks>
/// <para>
/// The node that receives a message handles it. If a handler has <see cref="LeaderOnlyAttribute"/> or
/// <see cref="ForwardToLeaderAttribute"/>, nodes other than the leader reject its messages.
/// </para>
/// <para>
/// If a response is lost, Catga resends the message and the node returns its recorded reply. To retry a message
/// yourself, use the same <see cref="IIdentified.MessageId"/>. The <c>Cluster:Forwarding</c> settings apply.
/// </para>
/// </remarks>
[RequiresRegistration(typeof(IClusterMessenger), RequiresRegistrationAttribute.Cluster)]
public interface IClusterMessenger
{
    /// <summary>Sends a request to one node.</summary>
    /// <typeparam name="TResponse">The type of the response. The compiler infers it from the request.</typeparam>
    /// <param name="nodeId">The name of the node, which can be this node.</param>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting. The request may still run.</param>
    /// <returns>The node's response.</returns>
    ValueTask<NodeAnswer<TResponse>> SendToNodeAsync<TResponse>(
        string nodeId, IRequest<TResponse> request, CancellationToken cancellationToken = default);

    /// <summary>Sends a request to the leader. If there is no leader, the request waits for one.</summary>
    /// <typeparam name="TResponse">The type of the response. The compiler infers it from the request.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting. The request may still run.</param>
    /// <returns>The leader's response.</returns>
    ValueTask<NodeAnswer<TResponse>> SendToLeaderAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default);

    /// <summary>Sends a request to every member of the cluster, including this node.</summary>
    /// <typeparam name="TResponse">The type of the response. The compiler infers it from the request.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting. The request may still run.</param>
    /// <returns>One response per member, in the order of <see cref="IClusterCoordinator.Members"/>.</returns>
    ValueTask<IReadOnlyList<NodeAnswer<TResponse>>> SendToAllAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default);

    /// <summary>Calls the handlers of a notification on one node.</summary>
    /// <param name="nodeId">The name of the node, which can be this node.</param>
    /// <param name="notification">The notification.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting. The handlers may still run.</param>
    /// <returns>A success once all handlers on that node have run.</returns>
    ValueTask<NodeAnswer<Unit>> PublishToNodeAsync(
        string nodeId, INotification notification, CancellationToken cancellationToken = default);

    /// <summary>Calls the handlers of a notification on the leader.</summary>
    /// <param name="notification">The notification.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting. The handlers may still run.</param>
    /// <returns>A success once all handlers on the leader have run.</returns>
    ValueTask<NodeAnswer<Unit>> PublishToLeaderAsync(
        INotification notification, CancellationToken cancellationToken = default);

    /// <summary>Calls the handlers of a notification on every member of the cluster, including this node.</summary>
    /// <param name="notification">The notification.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting. The handlers may still run.</param>
    /// <returns>One response per member, in the order of <see cref="IClusterCoordinator.Members"/>.</returns>
    ValueTask<IReadOnlyList<NodeAnswer<Unit>>> PublishToAllAsync(
        INotification notification, CancellationToken cancellationToken = default);
}

/// <summary>One node's response to a message.</summary>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="NodeId">
/// The name of the node, or its address if no node has connected from that address yet. Null if the message was sent to
/// the leader and no leader responded.
/// </param>
/// <param name="Outcome">Whether the node has handled the message.</param>
/// <param name="Result">The response, or the error that explains why there is none.</param>
public sealed record NodeAnswer<TResponse>(string? NodeId, MessageOutcome Outcome, CatgaResult<TResponse> Result);

/// <summary>Indicates whether a node handled a message.</summary>
public enum MessageOutcome
{
    /// <summary>The handler has run. The result is what it returned, or an error if it failed.</summary>
    Executed,

    /// <summary>The handler has not run. You can send the message again.</summary>
    NotExecuted,

    /// <summary>
    /// The handler may or may not have run. The error has the code <see cref="ClusterErrorCodes.OutcomeUnknown"/>.
    /// </summary>
    Unknown,
}
