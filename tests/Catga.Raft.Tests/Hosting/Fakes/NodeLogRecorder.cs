using System.Collections.Concurrent;
using Catga.Raft.Hosting.Format;
using Microsoft.Extensions.Logging;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>Collects the log entries of nodes.</summary>
internal sealed class NodeLogRecorder
{
    private readonly ConcurrentQueue<(LogLevel Level, string Text)> _lines = new();

    public IEnumerable<string> Lines => _lines.Select(line => $"{line.Level}: {line.Text}");

    public bool Has(string part) => _lines.Any(line => line.Text.Contains(part, StringComparison.Ordinal));

    public int Count(string part) => _lines.Count(line => line.Text.Contains(part, StringComparison.Ordinal));

    /// <summary>Creates a logger.</summary>
    /// <param name="prefix">The prefix of each line, which distinguishes nodes that share a log.</param>
    public ILogger<T> For<T>(string prefix = "") => new Logger<T>(this, prefix);

    private sealed class Logger<T>(NodeLogRecorder log, string prefix) : ILogger<T>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) =>
            log._lines.Enqueue((logLevel, $"{prefix}{formatter(state, exception)} {exception?.Message}".Trim()));
    }
}
