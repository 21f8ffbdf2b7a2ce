using Catga.Tenancy;
using Microsoft.Extensions.Logging;

namespace Catga.Telemetry;

/// <summary>The logger of the classes that run, deliver and complete background work.</summary>
/// <remarks>
/// It ignores the exceptions of log providers, because they must not strand, fail or repeat work, and cannot be logged.
/// </remarks>
internal sealed class WorkLogger<TCategory>(
    WorkLogScopes scopes, ILogger<TCategory>? inner = null, TenantDeclaration? tenants = null) : ILogger<TCategory>
{
    internal WorkLogScopes Scopes => scopes;

    internal TenantDeclaration? Tenants => tenants;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull
    {
        try
        {
            return scopes.AreEnabled && inner?.BeginScope(state) is { } scope ? new GuardedScope(scope) : null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null; // Many handwritten loggers do not implement scopes.
        }
    }

    public bool IsEnabled(LogLevel logLevel)
    {
        try
        {
            return inner?.IsEnabled(logLevel) == true;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return true; // Other providers may want the entry.
        }
    }

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        try
        {
            inner?.Log(logLevel, eventId, state, exception, formatter);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The other providers have received the entry.
        }
    }

    private sealed class GuardedScope(IDisposable scope) : IDisposable
    {
        public void Dispose()
        {
            try
            {
                scope.Dispose();
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                // The work has ended, and an incomplete logger must not cause it to be repeated.
            }
        }
    }
}
