using System.Text.RegularExpressions;
using Catga.Settings;

namespace Catga.Dashboard.Lists;

/// <summary>Creates the links from a run or a message to the application's log and trace viewers.</summary>
internal sealed partial class ViewerLinks
{
    private const string Id = "{id}";
    private const string TraceId = "{traceId}";

    private readonly List<ViewerLink> _templates = [];

    /// <summary>Reads the templates, and throws if one is invalid.</summary>
    public ViewerLinks(IConfiguration? configuration)
    {
        DashboardLinkSettings settings = new();
        SettingsSection section = DashboardLinkSettings.Section;
        if (configuration is not null)
            _ = section.Read(configuration.GetSection(section.Path), settings);
        Add(nameof(settings.Logs), settings.Logs?.Trim());
        Add(nameof(settings.Trace), settings.Trace?.Trim());
    }

    [GeneratedRegex(@"\{\w+\}", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Placeholder { get; }

    /// <summary>Returns the links whose values are known; null if no link is configured.</summary>
    public ViewerLink[]? Create(Guid id, string? traceId)
    {
        // A sender chooses the trace ID. Percent-encoding alone would let it change the query in the viewer.
        bool hasTrace = traceId is { Length: > 0 } && traceId.All(char.IsAsciiHexDigit);
        return _templates.Count == 0 ? null :
        [
            .. from link in _templates
               where hasTrace || !link.Url.Contains(TraceId, StringComparison.Ordinal)
               select link with { Url = Placeholder.Replace(link.Url, each => each.Value == Id ? $"{id}" : traceId!) },
        ];
    }

    private void Add(string name, string? template)
    {
        if (string.IsNullOrEmpty(template))
            return;

        string setting = $"{DashboardLinkSettings.Section.Path}:{name}";
        if (!Uri.TryCreate(template, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https"))
            throw new InvalidOperationException($"{setting} must be a URL that begins with http:// or https://.");
        if (Placeholder.Matches(template).FirstOrDefault(each => each.Value is not (Id or TraceId)) is { } unknown)
            throw new InvalidOperationException($"{setting} contains {unknown.Value}. Use {Id} or {TraceId}.");

        _templates.Add(new(name, template));
    }
}

/// <summary>A link to another application.</summary>
internal sealed record ViewerLink(string Label, string Url);
