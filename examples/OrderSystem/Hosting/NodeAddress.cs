using Catga;
using Catga.Cluster;

namespace OrderSystem.Hosting;

/// <summary>
/// Finds the address of this node in the settings. <c>--port</c> is a short form for a node on this machine.
/// </summary>
internal static class NodeAddress
{
    public const string Setting =
        $"{RaftClusterConfiguration.SectionName}:{nameof(RaftClusterConfiguration.LocalNodeEndpoint)}";

    private const int DefaultPort = 5000;

    /// <summary>Returns the address, such as <c>http://localhost:5000</c>.</summary>
    /// <returns>The address; an error if <c>--port</c> contradicts a setting.</returns>
    public static CatgaResult<string> Choose(int? port, IConfiguration configuration)
    {
        try
        {
            return ChooseFrom(port, configuration);
        }
        catch (FormatException unreadable)
        {
            return CatgaError.Invalid($"An address in the settings cannot be read. {unreadable.Message}");
        }
    }

    private static CatgaResult<string> ChooseFrom(int? port, IConfiguration configuration)
    {
        string? endpoint = configuration[Setting];
        string? urls = configuration[WebHostDefaults.ServerUrlsKey];
        if (port is { } given)
        {
            if (!string.IsNullOrEmpty(endpoint) && !HavePort(endpoint, given))
                return Contradiction(given, Setting, endpoint);
            if (!string.IsNullOrEmpty(urls) && !HavePort(urls, given))
                return Contradiction(given, "the setting ASPNETCORE_URLS or --urls", urls);
        }

        if (!string.IsNullOrEmpty(endpoint))
            return endpoint;
        return port is null && !string.IsNullOrEmpty(urls)
            ? FirstOf(urls)
            : $"http://localhost:{port ?? DefaultPort}";
    }

    private static CatgaError Contradiction(int port, string setting, string value) =>
        CatgaError.Invalid($"--port {port} contradicts {setting}, which is {value}. Leave one of them out.");

    private static bool HavePort(string urls, int port) => Parse(urls).Any(url => url.Port == port);

    // A server that listens on all addresses can be reached as localhost on its own machine.
    private static string FirstOf(string urls)
    {
        BindingAddress first = Parse(urls)[0];
        string host = first.Host is "+" or "*" or "0.0.0.0" or "[::]" ? "localhost" : first.Host;
        return $"{first.Scheme}://{host}:{first.Port}";
    }

    private static BindingAddress[] Parse(string urls) =>
    [
        .. urls.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(BindingAddress.Parse),
    ];
}
