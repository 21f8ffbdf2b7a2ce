using System.Net;

namespace Catga.Raft.Hosting.Security;

/// <summary>Recognizes hosts that can be reached from their own machine only.</summary>
internal static class Loopback
{
    /// <summary>Checks a host name or an address. Names are not resolved.</summary>
    public static bool IsLocalHost(string host) =>
        string.Equals(host, "localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? address)
            && IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address));
}
