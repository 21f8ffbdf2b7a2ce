namespace Catga.Cluster;

/// <summary>Sends requests to the leader. Register your own class to use something other than HTTP.</summary>
/// <remarks>
/// <para>
/// If this method throws an exception, the sender gets the error <see cref="ClusterErrorCodes.OutcomeUnknown"/>,
/// because the leader may have run the request. If you know that nothing was done, return an error that says so.
/// </para>
/// <para>
/// A forwarder has to send the request through the mediator of the leader. It is also responsible for retries with the
/// same command id, for the deadline, and for authentication.
/// </para>
/// </remarks>
public interface IClusterForwarder
{
    /// <summary>Sends a request to the leader and returns its answer.</summary>
    /// <typeparam name="TRequest">The request.</typeparam>
    /// <typeparam name="TResponse">The response.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="leaderEndpoint">The address of the leader, such as <c>http://node1:5000</c>.</param>
    /// <param name="cancellationToken">Cancelled when the caller no longer waits.</param>
    /// <returns>The result of the leader.</returns>
    Task<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse>(
        TRequest request, string leaderEndpoint, CancellationToken cancellationToken = default)
        where TRequest : IRequest<TResponse>;

    /// <summary>Does the same with more information about the command. The behavior calls this method.</summary>
    /// <typeparam name="TRequest">The request.</typeparam>
    /// <typeparam name="TResponse">The response.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="leaderEndpoint">The address of the leader.</param>
    /// <param name="context">The id, the deadline and the caller of the command.</param>
    /// <param name="cancellationToken">Cancelled when the caller no longer waits.</param>
    /// <returns>The result of the leader.</returns>
    Task<CatgaResult<TResponse>> ForwardAsync<TRequest, TResponse>(
        TRequest request, string leaderEndpoint, CommandContext context, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse> =>
        ForwardAsync<TRequest, TResponse>(request, leaderEndpoint, cancellationToken);
}
