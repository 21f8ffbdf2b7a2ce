using System.Net;
using Catga.Cluster;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Transport;

namespace Catga.Store.Commands;

/// <summary>
/// Finds nodes of the old cluster that are still running. A new cluster beside them would cause a split brain: both
/// would accept changes, and neither would have those of the other.
/// </summary>
internal static class OldClusterNodeProbe
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    /// <summary>Asks all addresses at the same time. A node that cannot be reached counts as stopped.</summary>
    /// <returns>A sentence with the nodes to stop, in their order; null if no node runs.</returns>
    internal static async Task<string?> FindAsync(IEnumerable<Uri> addresses, string? secret)
    {
        ProbeResponse?[] answers = await Task.WhenAll(addresses.Distinct().Select(each => ProbeNodeAsync(each, secret)))
            .ConfigureAwait(false);

        // The leader is the last one, so that no other node takes its place and accepts changes meanwhile.
        string[] running =
            [.. answers.OfType<ProbeResponse>().OrderBy(node => node.IsLeader).Select(node => node.Text)];
        return running.Length == 0
            ? null
            : $"Nodes of the old cluster are still running. Stop them in this order: {string.Join(", ", running)}. "
                + "Then run the command again. The --force option starts a second cluster alongside them.";
    }

    private static async Task<ProbeResponse?> ProbeNodeAsync(Uri address, string? secret)
    {
        try
        {
            using MembershipClient client = new(address, secret);
            CatgaResult<NodeStatus> answer = await client.GetStatusAsync().ConfigureAwait(false);
            if (answer.TryGetValue(out NodeStatus? status, out _))
            {
                // A node with an empty folder belongs to no cluster yet, and will join the new one.
                return status.Term == 0 ? null : new ProbeResponse(address, status.Role == ClusterRole.Leader);
            }
        }
        catch (NodeStorageException)
        {
            // Without a secret, the status cannot be read. A running node still rejects the request below.
        }

        return await RefusesAsync(address).ConfigureAwait(false) ? new ProbeResponse(address, IsLeader: false) : null;
    }

    // Every node rejects an unsigned request with 401, regardless of its secret.
    private static async Task<bool> RefusesAsync(Uri address)
    {
        using HttpClient http = new(new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = FailFastTcpConnector.Default.OpenStreamAsync,
            ConnectTimeout = Limit,
        });
        using CancellationTokenSource limit = new(2 * Limit);
        try
        {
            using HttpResponseMessage response = await http
                .PostAsync(new Uri(address, CommandEndpoint.Path), content: null, limit.Token).ConfigureAwait(false);
            return response.StatusCode == HttpStatusCode.Unauthorized;
        }
        catch (OperationCanceledException late)
        {
            // A process that accepts a connection but does not respond is frozen or too busy, but still running. An
            // inner TimeoutException means that there was no connection.
            return late.InnerException is not TimeoutException;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private sealed record ProbeResponse(Uri Address, bool IsLeader)
    {
        public string Text => Endpoints.Format(Address);
    }
}
