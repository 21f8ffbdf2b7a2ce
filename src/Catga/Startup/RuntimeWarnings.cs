using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Startup;

/// <summary>Reports a likely mistake that shows only at run time. Each text is logged once.</summary>
internal sealed class RuntimeWarnings(IServiceProvider services, ILogger<RuntimeWarnings>? logger = null)
{
    private readonly WarningDeduplicator _warnings = new();
    private readonly WarningFilter _filter = new(services);

    /// <summary>Whether a check for this warning should run, which is false if the warning is suppressed.</summary>
    internal bool IsEnabled(WarningCode code) => _filter.Allows(code);

    /// <inheritdoc cref="WarningFilter.IsError"/>
    internal bool IsError(WarningCode code) => _filter.IsError(code);

    /// <summary>Logs a cause and its remedy. The text may contain type names, but no values.</summary>
    /// <exception cref="InvalidOperationException">The code is an error.</exception>
    internal void Warn(WarningCode code, string text)
    {
        if (_filter.IsError(code) || _warnings.IsNew(text))
            _filter.Warn(logger ?? NullLogger<RuntimeWarnings>.Instance, code, text);
    }

    /// <summary>Logs advice that has no operation to reject, even if the application has made it an error.</summary>
    internal void Log(WarningCode code, string text)
    {
        if (_warnings.IsNew(text))
            _filter.Log(logger ?? NullLogger<RuntimeWarnings>.Instance, code, text);
    }
}
