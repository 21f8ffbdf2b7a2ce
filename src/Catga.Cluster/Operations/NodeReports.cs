using System.Collections.Concurrent;

namespace Catga.Cluster.Operations;

/// <summary>Named reports that packages publish to other nodes, such as the dashboard's figures.</summary>
internal sealed class NodeReports
{
    private readonly ConcurrentDictionary<string, Func<string>> _reports = new(StringComparer.Ordinal);

    /// <summary>Adds a JSON report. Its name contains a version if the content can change.</summary>
    public void Add(string name, Func<string> read) => _reports[name] = read;

    /// <summary>Returns a report as JSON; null when there is none with this name.</summary>
    public string? Read(string name) => _reports.TryGetValue(name, out Func<string>? read) ? read() : null;
}
