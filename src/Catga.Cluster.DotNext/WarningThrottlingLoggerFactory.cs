using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.DotNext;

/// <summary>Gives DotNext a logger that writes identical warnings only once a minute.</summary>
/// <remarks>DotNext logs a warning with a stack trace for each heartbeat that a member misses.</remarks>
internal sealed class WarningThrottlingLoggerFactory(IServiceProvider services) : ILoggerFactory
{
    private readonly ILoggerFactory _loggers = services.GetRequiredService<ILoggerFactory>();
    private readonly LogThrottle _throttle = new(services.GetRequiredService<TimeProvider>());

    public ILogger CreateLogger(string categoryName) => new Logger(_loggers.CreateLogger(categoryName), _throttle);

    public void AddProvider(ILoggerProvider provider) => _loggers.AddProvider(provider);

    public void Dispose()
    {
        // The container owns the inner factory.
    }

    private sealed class Logger(ILogger inner, LogThrottle throttle) : ILogger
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
            if (logLevel != LogLevel.Warning || throttle.ShouldLog(formatter(state, exception), reason: ""))
                inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
