namespace Catga.Cluster.Forwarding.Sending;

/// <summary>Makes single attempts to send a command to another node.</summary>
internal interface ICommandPosts
{
    /// <summary>Sends a command to a node, and waits for the answer.</summary>
    /// <param name="endpoint">The node, such as <c>http://node1:5000</c>.</param>
    /// <param name="command">The command.</param>
    /// <param name="limit">How long to wait. A later attempt finds the command running, and gets its answer.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The node's answer. If there is none, the result tells whether the command may have run.</returns>
    Task<ForwardedAnswer> SendAsync(
        string endpoint, ForwardedCommand command, TimeSpan limit, CancellationToken cancellationToken);
}
