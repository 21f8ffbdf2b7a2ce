using System.Collections.Concurrent;

namespace Catga.RabbitMQ.Tests.Broker;

/// <summary>What the handlers of a service have done.</summary>
internal sealed class HandlerCallRecorder
{
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly ConcurrentDictionary<string, bool> _writtenOnce = new();

    internal string[] Lines => [.. _lines];

    internal void Write(string line) => _lines.Enqueue(line);

    /// <summary>Writes a line, unless this method has written it before.</summary>
    /// <returns>Whether the line is new.</returns>
    internal bool WriteOnce(string line)
    {
        bool isNew = _writtenOnce.TryAdd(line, true);
        if (isNew)
            Write(line);
        return isNew;
    }
}
