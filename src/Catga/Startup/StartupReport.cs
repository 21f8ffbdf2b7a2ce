namespace Catga.Startup;

/// <summary>Collects the findings of the startup checks. Each text states a cause and its remedy.</summary>
/// <param name="parts">What this process does.</param>
/// <param name="setup">The one call that has set up the service; null if there is none.</param>
internal sealed class StartupReport(IReadOnlyCollection<ProcessPart> parts, OneCallServiceRegistration? setup)
{
    internal bool IsStrict => setup is not null;

    internal string? Call => setup?.Call;

    internal List<string> Refusals { get; } = [];

    internal List<(WarningCode Code, string Text)> Warnings { get; } = [];

    /// <summary>Lists the first few names, and counts the rest.</summary>
    internal static string List(IEnumerable<string> names)
    {
        const int MaxCount = 5;
        string[] all = [.. names.Distinct(StringComparer.Ordinal)];
        return string.Join(", ", all.Take(MaxCount))
            + (all.Length > MaxCount ? $" and {all.Length - MaxCount} more" : "");
    }

    internal bool HasPart(ProcessPartKind kind) => parts.Any(part => part.Kind == kind);

    /// <summary>Fails startup in every application.</summary>
    internal void Refuse(string text) => Refusals.Add(text);

    /// <summary>Fails the startup of a service that one call has set up, and warns other applications.</summary>
    internal void ErrorIfStrict(WarningCode code, string text) => Add(code, text, isError: IsStrict);

    /// <summary>Reports something that can be intended, but is more often a mistake.</summary>
    internal void Warn(WarningCode code, string text) => Warnings.Add((code, text));

    /// <summary>Reports a warning, or an error that fails startup and cannot be suppressed.</summary>
    internal void Add(WarningCode code, string text, bool isError)
    {
        if (isError)
            Refuse(WarningFilter.Format(code, text));
        else
            Warn(code, text);
    }
}
