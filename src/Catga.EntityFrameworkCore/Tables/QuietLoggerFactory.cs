using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Lets Entity Framework log the statements of Catga's background work at the Debug level.</summary>
/// <param name="application">The loggers that the context would use.</param>
/// <param name="database">Tells whether the current statement is Catga's own.</param>
internal sealed class QuietLoggerFactory(ILoggerFactory application, ApplicationDatabase database) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => categoryName == DbLoggerCategory.Database.Command.Name
        ? new Logger(application.CreateLogger(categoryName), database)
        : application.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => application.AddProvider(provider);

    public void Dispose()
    {
        // The loggers belong to the application, so do not dispose them.
    }

    private sealed class Logger(ILogger inner, ApplicationDatabase database) : ILogger
    {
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
            LogLevel level = logLevel == LogLevel.Information && database.IsRunningOwnWork ? LogLevel.Debug : logLevel;
            if (inner.IsEnabled(level))
                inner.Log(level, eventId, state, exception, formatter);
        }
    }
}
