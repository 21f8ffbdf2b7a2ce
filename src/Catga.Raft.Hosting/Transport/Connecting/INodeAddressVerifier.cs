using System.Net;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Checks which node is at an IP address, before any message is sent there.</summary>
internal interface INodeAddressVerifier
{
    /// <summary>Asks the process at an address to prove that it is the node with an endpoint.</summary>
    /// <returns>True if it did, false if it sent another response, and null if there was no response.</returns>
    Task<bool?> VerifyAsync(Uri endpoint, IPAddress address, CancellationToken cancellationToken);
}
