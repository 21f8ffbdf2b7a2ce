using System.Net;
using System.Net.NetworkInformation;

namespace Catga.Cluster.Settings;

/// <summary>Recognizes two names of one node on this machine, such as <c>localhost</c> and <c>127.0.0.1</c>.</summary>
internal static class LocalHostAliases
{
    /// <summary>Whether a member's address differs from this node's address, but belongs to this node.</summary>
    public static bool HasTwoNames(Uri self, Uri member) =>
        self.Port == member.Port
        && !string.Equals(self.Host, member.Host, StringComparison.OrdinalIgnoreCase)
        && (IsName(self) || IsName(member)) // Two nodes may use the same port on two IP addresses.
        && IsHere(self)
        && IsHere(member);

    private static bool IsName(Uri endpoint) => endpoint.HostNameType == UriHostNameType.Dns;

    private static bool IsHere(Uri endpoint) => IsName(endpoint)
        ? endpoint.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || endpoint.Host.Equals(Dns.GetHostName(), StringComparison.OrdinalIgnoreCase)
        : OwnAddresses().Contains(IPAddress.Parse(endpoint.DnsSafeHost));

    private static IEnumerable<IPAddress> OwnAddresses()
    {
        try
        {
            return
            [
                IPAddress.Loopback,
                IPAddress.IPv6Loopback,
                .. NetworkInterface.GetAllNetworkInterfaces()
                    .SelectMany(each => each.GetIPProperties().UnicastAddresses.Select(unicast => unicast.Address)),
            ];
        }
        catch (NetworkInformationException)
        {
            return [IPAddress.Loopback, IPAddress.IPv6Loopback]; // Some containers hide the interfaces.
        }
    }
}
