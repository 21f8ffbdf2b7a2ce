namespace Catga.Cluster;

/// <summary>
/// Implements both sides of command forwarding for a custom <see cref="IClusterForwarder"/>, which then only has to
/// transport bytes.
/// </summary>
/// <remarks>
/// Commands have the same guarantees as with the built-in forwarder: retries never run a command twice, and the user,
/// headers, trace and fencing token reach the leader. Messages are signed with <c>Cluster:Secret</c>, which is
/// required, but they are not encrypted. <c>AddCatgaCluster</c> registers this service.
/// </remarks>
public interface IForwardingProtocol
{
    /// <summary>Forwards a request to the leader, and retries while that is safe.</summary>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="leaderEndpoint">The address of the leader. If the leader changes, retries use the new one.</param>
    /// <param name="context">The context that the forwarder received, or null to create one.</param>
    /// <param name="transport">Sends each message.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the command.</param>
    /// <returns>The result, which the forwarder must return unchanged.</returns>
    Task<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        TRequest request,
        string leaderEndpoint,
        CommandContext? context,
        ForwardingCall transport,
        CancellationToken cancellationToken = default)
        where TRequest : IRequest<TResponse>;

    /// <summary>Authenticates a message from another node, and runs its command.</summary>
    /// <param name="message">The message that the other node passed to its <see cref="ForwardingCall"/>.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the command.</param>
    /// <returns>The reply for the sender. It is empty if the message was rejected, and Catga logs the reason.</returns>
    Task<ReadOnlyMemory<byte>> ReceiveAsync(
        ReadOnlyMemory<byte> message, CancellationToken cancellationToken = default);
}
