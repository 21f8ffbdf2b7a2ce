namespace Catga.Cluster;

/// <summary>Reads and writes addresses of nodes, such as <c>http://node1:5000</c>.</summary>
internal static class Endpoints
{
    public static string Format(Uri endpoint) => endpoint.GetLeftPart(UriPartial.Authority);

    /// <summary>Checks whether other nodes can use an address.</summary>
    /// <returns>Null when they can; otherwise what the address must be.</returns>
    public static string? Check(string text, out Uri? endpoint)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out endpoint)
            || (endpoint.Scheme != Uri.UriSchemeHttp && endpoint.Scheme != Uri.UriSchemeHttps)
            || endpoint.Host.Length == 0)
        {
            endpoint = null;
            return "must be an absolute http or https URL, like http://node1:5000";
        }

        if (endpoint.PathAndQuery != "/" || endpoint.Fragment.Length > 0 || endpoint.UserInfo.Length > 0)
            return "must have scheme, host and port only, like http://node1:5000";
        if (endpoint.Host is "0.0.0.0" or "[::]" or "+" or "*")
            return "must specify a host that the other nodes can reach, not a wildcard address";
        return endpoint.Port == 0 ? "must specify a port from 1 to 65535" : null;
    }
}
