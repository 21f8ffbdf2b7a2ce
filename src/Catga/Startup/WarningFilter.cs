using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Catga.Startup;

/// <summary>
/// Decides which codes are errors. <c>Catga:NoWarn</c> and <c>Catga:WarningsAsErrors</c> apply to advice.
/// </summary>
internal sealed class WarningFilter(IServiceProvider services)
{
    private readonly HashSet<string> _suppressedCodes =
        Read(services, nameof(CatgaOptions.NoWarn), static options => options.NoWarn);

    private readonly HashSet<string> _errors =
        Read(services, nameof(CatgaOptions.WarningsAsErrors), static options => options.WarningsAsErrors);

    /// <summary>Puts the code in front of a message.</summary>
    internal static string Format(WarningCode code, string text) => $"{NameOf(code)}: {text}";

    /// <summary>Returns the message of an error. For advice, it adds why the advice is an error.</summary>
    internal static string AsError(WarningCode code, string message) => IsAlwaysError(code)
        ? message
        : message.TrimEnd('.') + ". Catga stopped before this took effect, because Catga:WarningsAsErrors lists "
            + "the code.";

    internal static bool IsAlwaysError(WarningCode code) => Errors.Codes.Contains(code);

    /// <summary>Reports the listed codes that have no effect.</summary>
    internal void CheckLists(StartupReport report)
    {
        CheckUnknown(report, _suppressedCodes, nameof(CatgaOptions.NoWarn));
        CheckUnknown(report, _errors, nameof(CatgaOptions.WarningsAsErrors));
        if (_suppressedCodes.Count > 0
            && Errors.Codes.Select(NameOf).Where(_suppressedCodes.Contains).ToArray() is [_, ..] errors)
        {
            report.Add(
                WarningCode.IneffectiveWarningCode,
                $"Catga:NoWarn contains errors, which cannot be suppressed: {string.Join(", ", errors)}. Remove them.");
        }

        if (_errors.Count > 0 && LogOnly.Codes.Select(NameOf).Where(_errors.Contains).ToArray() is [_, ..] late)
        {
            report.Add(
                WarningCode.IneffectiveWarningCode,
                "Catga:WarningsAsErrors contains codes that remain warnings, because Catga detects them too late to "
                + $"refuse the operation: {string.Join(", ", late)}. Remove them, and monitor the log for them.");
        }
    }

    /// <summary>Whether a code is reported, which is false for suppressed advice.</summary>
    internal bool Allows(WarningCode code) =>
        _suppressedCodes.Count == 0 || !_suppressedCodes.Contains(NameOf(code)) || IsAlwaysError(code);

    /// <summary>Whether a warning must stop the startup or reject its operation, each time that it occurs.</summary>
    internal bool IsError(WarningCode code) => IsAlwaysError(code)
        || (_errors.Count > 0 && _errors.Contains(NameOf(code)) && Allows(code) && !LogOnly.Codes.Contains(code));

    /// <summary>Returns a logger that discards a suppressed warning, and throws one that is an error.</summary>
    internal ILogger For(WarningCode code, ILogger logger) =>
        IsError(code) ? new ThrowingLogger(code) : Allows(code) ? logger : NullLogger.Instance;

    /// <summary>Logs a warning as event 1401, unless it is suppressed.</summary>
    /// <exception cref="InvalidOperationException">The code is an error.</exception>
    internal void Warn(ILogger logger, WarningCode code, string text) =>
        StartupLog.Problem(For(code, logger), Format(code, text));

    /// <summary>Logs a warning as event 1401 even if it is an error, unless it is suppressed.</summary>
    internal void Log(ILogger logger, WarningCode code, string text) =>
        StartupLog.Problem(Allows(code) ? logger : NullLogger.Instance, Format(code, text));

    internal static string NameOf(WarningCode code) => $"CATGA{code:D}";

    /// <summary>Lists the warnings whose row in the table has an attribute.</summary>
    private static IEnumerable<WarningCode> FindMarked<TAttribute>()
        where TAttribute : Attribute =>
        from row in typeof(WarningCode).GetFields(BindingFlags.Public | BindingFlags.Static)
        where row.IsDefined(typeof(TAttribute))
        select (WarningCode)row.GetValue(null)!;

    private static void CheckUnknown(StartupReport report, HashSet<string> listed, string setting)
    {
        string[] unknown =
            listed.Count == 0 ? [] : [.. listed.Except(Enum.GetValues<WarningCode>().Select(NameOf), listed.Comparer)];
        if (unknown.Length > 0)
        {
            report.Add(
                WarningCode.IneffectiveWarningCode,
                $"Catga:{setting} contains codes that this release does not have: {string.Join(", ", unknown)}. "
                + $"Correct or remove them. For an analyzer diagnostic, use {setting} in the project file.");
        }
    }

    // An environment variable can give the setting a value while a file gives it an array, so both count.
    private static HashSet<string> Read(
        IServiceProvider services, string name, Func<CatgaOptions, IList<string>> inCode)
    {
        IConfigurationSection? setting = services.GetService<IConfiguration>()?.GetSection($"Catga:{name}");
        string?[] lists =
        [
            setting?.Value,
            .. setting?.GetChildren().Select(item => item.Value) ?? [],
            .. services.GetService<IOptions<CatgaOptions>>() is { } options ? inCode(options.Value) : [],
        ];
        return new(
            string.Join(';', lists)
                .Split([';', ','], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries),
            StringComparer.OrdinalIgnoreCase);
    }

    // These classes are separate, so that the table is read only when a code needs it.
    private static class Errors
    {
        internal static HashSet<WarningCode> Codes { get; } = [.. FindMarked<ErrorAttribute>()];
    }

    private static class LogOnly
    {
        internal static HashSet<WarningCode> Codes { get; } = [.. FindMarked<LogOnlyAttribute>()];
    }

    private sealed class ThrowingLogger(WarningCode code) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) =>
            throw new InvalidOperationException(AsError(code, formatter(state, exception)), exception);
    }
}
