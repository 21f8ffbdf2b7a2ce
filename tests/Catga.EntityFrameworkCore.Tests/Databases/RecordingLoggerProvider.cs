using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Tests.Databases;

/// <summary>Records all lines of the log.</summary>
internal sealed class RecordingLoggerProvider : ConcurrentQueue<string>, ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Enqueue(formatter(state, exception));

    public void Dispose()
    {
    }
}
