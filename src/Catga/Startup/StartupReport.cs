namespace Catga.Startup;

/// <summary>Collects the findings of the startup checks. Each text states a cause and its remedy.</summary>
/// <param name="parts">What this process does.</param>
/// <param name="setup">The one call that has set up the service; null if there is none.</param>
internal sealed class StartupReport(IReadOnlyCollection<ProcessPart> parts, OneCallServiceRegistration? setup)
{
    /// <summary>The one call that has set up the service, such as <c>WithDatabase</c>; null if there is none.</summary>
    internal string? Call => setup?.Call;

    internal List<string> Refusals { get; } = [];

    internal List<(WarningCode Code, string Text)> Findings { get; } = [];

    /// <summary>Lists the first few names, and counts the rest.</summary>
    internal static string List(IEnumerable<string> names)
    {
        const int MaxCount = 5;
        string[] all = [.. names.Distinct(StringComparer.Ordinal)];
        return string.Join(", ", all.Take(MaxCount))
            + (all.Length > MaxCount ? $" and {all.Length - MaxCount} more" : "");
    }

    internal bool HasErrors => Refusals.Count > 0 || Findings.Exists(each => WarningFilter.IsAlwaysError(each.Code));

    internal bool HasPart(ProcessPartKind kind) => parts.Any(part => part.Kind == kind);

    /// <summary>Fails the startup.</summary>
    internal void Refuse(string text) => Refusals.Add(text);

    /// <summary>Reports a finding. Its code decides whether it fails the startup.</summary>
    internal void Add(WarningCode code, string text) => Findings.Add((code, text));
}
