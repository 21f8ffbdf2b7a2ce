using System.Net;
using Catga.TestKit.Processes;

namespace Catga.Engines.Tests.DotNext.Processes;

/// <summary>A node of the example in its own process. It keeps its settings across restarts.</summary>
internal sealed class ExampleNodeProcess(string endpoint, string log, IReadOnlyDictionary<string, string> settings)
    : NodeProcess("DotNextCluster.dll", endpoint, log, settings)
{
    /// <summary>The node's name in the cluster.</summary>
    public string Name => Address.Authority;

    /// <summary>Lists the registered parcels; null if the cluster cannot read them now.</summary>
    public async Task<string[]?> ListParcelsAsync() => (await GetAsync("/parcels"))?.Split('\n');

    /// <summary>Sends a command without retrying.</summary>
    /// <returns>The status code; null if the connection broke or could not be opened.</returns>
    public async Task<HttpStatusCode?> SendAsync(string path, IReadOnlyDictionary<string, string>? headers = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(path, UriKind.Relative));
        foreach ((string name, string value) in headers ?? new Dictionary<string, string>())
            request.Headers.Add(name, value);
        try
        {
            using HttpResponseMessage response = await Http.SendAsync(request, TestContext.Current.CancellationToken);
            return response.StatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }
}
