namespace Catga.Cluster;

/// <summary>
/// Forwards requests to the leader. Register a custom implementation to use a transport other than HTTP.
/// </summary>
/// <remarks>
/// <para>
/// If the forwarder throws, the sender receives <see cref="ClusterErrorCodes.OutcomeUnknown"/>, because the leader may
/// have run the request. If you know that the request did not run, return an error that says so.
/// </para>
/// <para>
/// A forwarder must send the request through the leader's mediator. It is also responsible for retrying with the same
/// command ID, for the deadline, and for authentication. <c>IForwardingProtocol</c> in the Catga.Cluster package does
/// all of that for both sides.
/// </para>
/// </remarks>
public interface IClusterForwarder
{
    /// <summary>Forwards a request to the leader and returns its result.</summary>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="leaderEndpoint">The address of the leader, such as <c>http://node1:5000</c>.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The leader's result.</returns>
    Task<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse>(
        TRequest request, string leaderEndpoint, CancellationToken cancellationToken = default)
        where TRequest : IRequest<TResponse>;

    /// <summary>
    /// Forwards a request and its command context to the leader. The forwarding behavior calls this overload.
    /// </summary>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="leaderEndpoint">The address of the leader.</param>
    /// <param name="context">The command's ID, deadline and caller.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The leader's result.</returns>
    Task<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse>(
        TRequest request, string leaderEndpoint, CommandContext context, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse> =>
        ForwardAsync<TRequest, TResponse>(request, leaderEndpoint, cancellationToken);
}
