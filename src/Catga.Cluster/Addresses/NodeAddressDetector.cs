using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Catga.Cluster.Addresses;

/// <summary>Finds the address at which the other nodes reach this one, if the settings do not contain it.</summary>
internal static class NodeAddressDetector
{
    private const string Default = "http://localhost:5000";

    /// <summary>Finds the address in the settings of the server.</summary>
    /// <param name="settings">The settings, such as <c>urls</c>.</param>
    /// <param name="own">The addresses of this machine that other machines can reach.</param>
    /// <returns>The address, or the reason why it cannot be known.</returns>
    public static (string? Address, string? Problem) Find(IConfiguration settings, IReadOnlyList<IPAddress> own)
    {
        string url = UrlsOf(settings).FirstOrDefault(Default);
        BindingAddress bound;
        try
        {
            bound = BindingAddress.Parse(url);
        }
        catch (FormatException)
        {
            return (null, $"the server's address '{url}' cannot be parsed");
        }

        if (bound.IsUnixPipe || bound.IsNamedPipe || bound.Port == 0)
            return (null, $"the server listens on {url}, which does not specify a port");
        if (bound.Host is not ("+" or "*" or "0.0.0.0" or "[::]" or "::"))
            return ($"{bound.Scheme}://{bound.Host}:{bound.Port}", null);
        return own switch
        {
            [{ AddressFamily: AddressFamily.InterNetworkV6 } only] => ($"{bound.Scheme}://[{only}]:{bound.Port}", null),
            [var only] => ($"{bound.Scheme}://{only}:{bound.Port}", null),
            [] => (null, "this machine has no address that others can reach"),
            _ => (null, $"this machine has several addresses ({string.Join(", ", own)})"),
        };
    }

    /// <summary>Returns the addresses of this machine that other machines can reach.</summary>
    public static IReadOnlyList<IPAddress> FindOwn()
    {
        try
        {
            return Choose(NetworkInterface.GetAllNetworkInterfaces()
                .Where(each => each.OperationalStatus == OperationalStatus.Up)
                .SelectMany(each => each.GetIPProperties().UnicastAddresses.Select(unicast => unicast.Address)));
        }
        catch (NetworkInformationException)
        {
            return []; // Some containers hide the interfaces.
        }
    }

    /// <summary>Prefers IPv4 to IPv6, and other IPv4 addresses to link-local ones, which AWS Fargate adds.</summary>
    public static IReadOnlyList<IPAddress> Choose(IEnumerable<IPAddress> addresses) =>
        addresses.Where(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal)
            .GroupBy(address => address.AddressFamily != AddressFamily.InterNetwork ? 2
                : address.GetAddressBytes() is [169, 254, ..] ? 1
                : 0)
            .MinBy(kind => kind.Key)?.ToArray() ?? [];

    private static bool IsOnlyForGrpc(IConfigurationSection endpoint) =>
        endpoint["Protocols"]?.Contains("Http1", StringComparison.OrdinalIgnoreCase) == false;

    // The settings are checked in the same order as in ASP.NET Core.
    private static IEnumerable<string> UrlsOf(IConfiguration settings)
    {
        const StringSplitOptions Options = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        string[] urls = (settings["urls"] ?? "").Split(';', Options);

        string[] endpoints =
        [
            .. settings.GetSection("Kestrel:Endpoints").GetChildren()
                .OrderBy(IsOnlyForGrpc)
                .Select(endpoint => endpoint["Url"])
                .OfType<string>(),
        ];
        bool prefersUrls = urls.Length > 0 && settings["preferHostingUrls"]?.ToUpperInvariant() is "TRUE" or "1";
        if (endpoints.Length > 0 && !prefersUrls)
            return endpoints;

        return urls.Length > 0
            ? urls
            : (settings["http_ports"] ?? "").Split(';', Options).Select(port => $"http://*:{port}")
                .Concat((settings["https_ports"] ?? "").Split(';', Options).Select(port => $"https://*:{port}"));
    }
}
