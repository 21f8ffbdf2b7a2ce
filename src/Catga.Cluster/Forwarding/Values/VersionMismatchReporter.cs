using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding.Values;

/// <summary>Reports the members in which the releases of two nodes differ, as during a rolling update.</summary>
internal sealed class VersionMismatchReporter(
    IOptions<MessageSerializerOptions> messageOptions, WarningDeduplicator warnings,
    ILogger<VersionMismatchReporter> logger)
{
    private readonly JsonSerializerOptions _json = messageOptions.Value.Json;
    private readonly ConcurrentDictionary<JsonTypeInfo, ExpectedJsonShape> _expectedShapes = new();

    /// <summary>The error for a command that has <see cref="RefuseLostValuesAttribute"/>.</summary>
    public static CatgaError Refuse(string message, IReadOnlyList<string> differences) => new(
        ClusterErrorCodes.UnknownMessage,
        $"{message} was rejected because the nodes have different versions of it. {string.Join(' ', differences)} "
        + "Nothing was done; retry after all nodes are updated.");

    /// <summary>Compares the JSON of a command with its type on this node.</summary>
    /// <returns>A sentence for each difference; null if there is none.</returns>
    public IReadOnlyList<string>? CompareReceived(string message, Type type, ReadOnlySpan<byte> body) =>
        Compare(message, _json.GetTypeInfo(type), body);

    /// <summary>Logs the differences of a command that ran despite them.</summary>
    public void Report(string message, IReadOnlyList<string> differences)
    {
        foreach (string problem in differences.Where(each => warnings.IsNew((message, each))))
            ValuesLog.ReleasesDiffer(logger, message, problem);
    }

    /// <summary>Logs the differences of a response. The handler has run, so it is too late to reject it.</summary>
    public void CheckResponse(string message, JsonTypeInfo contract, ReadOnlySpan<byte> response)
    {
        if (Compare(message, contract, response) is not { } differences)
            return;
        foreach (string problem in differences.Where(each => warnings.IsNew(($"response to {message}", each))))
            ValuesLog.ResponsesDiffer(logger, message, problem);
    }

    // Catga's own messages are designed to work between nodes of different versions, so skip them.
    private List<string>? Compare(string message, JsonTypeInfo contract, ReadOnlySpan<byte> json) =>
        contract.Kind == JsonTypeInfoKind.None || message.StartsWith("catga.", StringComparison.Ordinal)
            ? null
            : JsonMemberMismatchFinder.Run(json, ExpectedJsonShape.Of(contract, _expectedShapes));
}
