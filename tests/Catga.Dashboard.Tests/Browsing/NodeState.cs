namespace Catga.Dashboard.Tests.Browsing;

/// <summary>The state that a node of the order system reports to the page's buttons.</summary>
/// <param name="IsStopped">Whether the node waits for "Start".</param>
/// <param name="Turn">The token that a request must contain to have an effect.</param>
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
