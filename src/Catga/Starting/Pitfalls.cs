using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Catga.Starting;

/// <summary>Names a likely mistake that only shows at run time. Each text is logged once.</summary>
internal sealed class Pitfalls(ILogger<Pitfalls>? logger = null)
{
    private readonly ConcurrentDictionary<string, bool> _named = new(StringComparer.Ordinal);

    /// <summary>Logs a cause and its remedy. The text can name types, but no values.</summary>
    internal void Warn(string text)
    {
        if (logger is not null && _named.TryAdd(text, value: true))
            StartLog.Problem(logger, text);
    }
}
