using System.Net.Http.Json;

namespace Catga.Dashboard.Tests.Browsing;

/// <summary>What a node of the order system tells the buttons of the page.</summary>
/// <param name="IsStopped">Whether it waits for "Start".</param>
/// <param name="Turn">What a request must contain to have an effect.</param>
internal sealed record NodeState(bool IsStopped, string Turn)
{
    /// <summary>Asks a node, and waits for the end of its pause.</summary>
    /// <returns>The state; null while the node is stopping or starting.</returns>
    public static async Task<NodeState?> FindAsync(Uri node)
    {
        using SocketsHttpHandler direct = new() { UseProxy = false };
        using HttpClient http = new(direct);
        try
        {
            return await http.GetFromJsonAsync<NodeState>(
                new Uri(node, "/page/state"), TestContext.Current.CancellationToken);
        }
        catch (HttpRequestException failure) when (failure.StatusCode is null)
        {
            return null;
        }
    }
}
