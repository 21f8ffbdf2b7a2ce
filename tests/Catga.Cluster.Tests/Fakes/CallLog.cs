using System.Collections.Concurrent;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>Records the actions of handlers in order.</summary>
internal sealed class CallLog
{
    private readonly ConcurrentQueue<string> _lines = new();

    internal string[] Lines => [.. _lines];

    internal void Write(string line) => _lines.Enqueue(line);
}
