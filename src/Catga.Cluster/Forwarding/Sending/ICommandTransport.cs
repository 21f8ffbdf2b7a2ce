namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Transports a command to another node in a single attempt, without retries.</summary>
internal interface ICommandTransport
{
    /// <summary>Sends a command to a node, and waits for the response.</summary>
    /// <param name="endpoint">The node, such as <c>http://node1:5000</c>.</param>
    /// <param name="command">The command.</param>
    /// <param name="limit">How long to wait. A later attempt joins the running command and gets its response.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The node's response. If there is none, the result tells whether the command may have run.</returns>
    Task<ForwardedCommandResponse> SendAsync(
        string endpoint, ForwardedCommand command, TimeSpan limit, CancellationToken cancellationToken);
}
