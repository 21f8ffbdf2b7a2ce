using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Background;
using Catga.Cluster;
using Catga.Cluster.Operations;

namespace Catga.Dashboard.Queries;

/// <summary>Queries nodes and stores with a short timeout, so that none of them can delay the page.</summary>
internal sealed class NodeQueryRunner(NodeReports reports, TimeProvider clock, IClusterMessenger? messenger = null)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(500);

    /// <summary>Asks all members for a report. Without a cluster, this process is the only one.</summary>
    /// <returns>The reports of the nodes that have responded, by node name.</returns>
    public async Task<IReadOnlyDictionary<string, T>> ReadReportsAsync<T>(
        string report, JsonTypeInfo<T> type, IEnumerable<ClusterMember> members, CancellationToken cancellationToken)
    {
        if (messenger is null)
        {
            return new Dictionary<string, T>(StringComparer.Ordinal)
            {
                [Environment.MachineName] = JsonSerializer.Deserialize(reports.Read(report)!, type)!,
            };
        }

        (string Node, CatgaResult<string> Json)[] answers = await Task.WhenAll(members
            .Where(member => member is { NodeId: not null, IsHealthy: true })
            .Select(async member => (member.NodeId!, await TryAsync(
                async token => (await messenger.SendToNodeAsync(member.NodeId!, new GetReport(report), token)
                    .ConfigureAwait(false)).Result,
                cancellationToken).ConfigureAwait(false)))).ConfigureAwait(false);
        return answers
            .Where(answer => answer.Json.IsSuccess)
            .ToDictionary(
                answer => answer.Node,
                answer => JsonSerializer.Deserialize(answer.Json.Value, type)!,
                StringComparer.Ordinal);
    }

    /// <summary>Waits for a response, with the short default timeout.</summary>
    public Task<CatgaResult<T>> TryAsync<T>(
        Func<CancellationToken, ValueTask<CatgaResult<T>>> ask, CancellationToken cancellationToken) =>
        TryAsync(ask, Limit, cancellationToken);

    /// <summary>Waits for a response, with the given timeout.</summary>
    public async Task<CatgaResult<T>> TryAsync<T>(
        Func<CancellationToken, ValueTask<CatgaResult<T>>> ask, TimeSpan within, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(within, clock, cancellationToken);
        try
        {
            return await ask(limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // A slow response, for example during an election, should not alert an operator.
            return failure is OperationCanceledException
                ? CatgaError.Unavailable(limit.HasPassed ? "The request timed out." : failure.Message)
                : new CatgaError(CatgaErrorCodes.HandlerFailed, failure.Message);
        }
    }
}
