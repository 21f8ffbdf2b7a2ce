using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Logs each distinct message once. Messages can contain the names of types, but no values.</summary>
internal sealed class LogOnceLogger(ILogger inner) : ILogger
{
    private readonly WarningDeduplicator _warnings = new();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (_warnings.IsNew((formatter(state, exception), exception?.GetType())))
            inner.Log(logLevel, eventId, state, exception, formatter);
    }
}
