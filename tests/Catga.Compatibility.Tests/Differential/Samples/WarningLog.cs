using System.Text.RegularExpressions;

/// <summary>Adds the warnings of Catga on one host to the journal of the running scenario.</summary>
class WarningLog(Func<Journal> journal) : ILoggerProvider, ILogger
{
    private readonly ConcurrentQueue<string> _startup = [];
    private volatile bool _hasStarted;

    public static string? FindCode(string message) =>
        Regex.Match(message, @"^CATGA\d{4}") is { Success: true } code ? code.Value : null;

    public void EndStartup() => _hasStarted = true;

    /// <summary>Lists the codes of the startup warnings that name one of these commands.</summary>
    public IEnumerable<string> FindStartupWarnings(IEnumerable<Type> commands) => _startup
        .Where(message => commands.Any(command => Regex.IsMatch(message, $@"\b{command.Name}\b")))
        .Select(FindCode).OfType<string>();

    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Catga") ? this : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> format)
    {
        if (!IsEnabled(logLevel))
            return;

        string message = format(state, exception);
        if (_hasStarted)
            journal().Warnings.Enqueue(FindCode(message) ?? $"{eventId.Id}");
        else
            _startup.Enqueue(message);
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Dispose()
    {
    }
}
