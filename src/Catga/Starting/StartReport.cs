namespace Catga.Starting;

/// <summary>Collects the findings of the startup checks. Each text states a cause and its remedy.</summary>
/// <param name="parts">What this process does.</param>
/// <param name="setup">The one call that has set up the service; null if there is none.</param>
internal sealed class StartReport(IReadOnlyCollection<ProcessPart> parts, ServiceSetup? setup)
{
    internal bool IsStrict => setup is not null;

    internal string? Call => setup?.Call;

    internal List<string> Refusals { get; } = [];

    internal List<string> Warnings { get; } = [];

    /// <summary>Lists some names, and counts the others.</summary>
    internal static string List(IEnumerable<string> names)
    {
        const int Most = 5;
        string[] all = [.. names.Distinct(StringComparer.Ordinal)];
        return string.Join(", ", all.Take(Most)) + (all.Length > Most ? $" and {all.Length - Most} more" : "");
    }

    internal bool Has(PartKind kind) => parts.Any(part => part.Kind == kind);

    /// <summary>Stops the start of every program.</summary>
    internal void Refuse(string text) => Refusals.Add(text);

    /// <summary>Stops the start of a service that one call has set up, and warns other programs.</summary>
    internal void Object(string text) => (IsStrict ? Refusals : Warnings).Add(text);

    /// <summary>Names something that can be meant, but is more often a mistake.</summary>
    internal void Warn(string text) => Warnings.Add(text);
}
