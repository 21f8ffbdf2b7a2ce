namespace Catga.Cluster;

/// <summary>
/// Sends one message to another node, which passes it to <see cref="IForwardingProtocol.ReceiveAsync"/>.
/// </summary>
/// <param name="endpoint">The address of the node, such as <c>http://node1:5000</c>.</param>
/// <param name="message">The message. Send it unchanged, and do not retry.</param>
/// <param name="cancellationToken">Canceled when the attempt times out or the caller stops waiting.</param>
/// <returns>
/// The node's reply. Return an error only if the message was certainly not sent, for example because no connection
/// could be made. For all other failures, throw an exception.
/// </returns>
public delegate Task<CatgaResult<ReadOnlyMemory<byte>>> ForwardingCall(
    string endpoint, ReadOnlyMemory<byte> message, CancellationToken cancellationToken);
