namespace Catga.Settings;

/// <summary>The URL templates of the dashboard's links. The dashboard itself registers no services.</summary>
internal sealed class DashboardLinkSettings
{
    internal static SettingsSection Section { get; } = new("Catga:DashboardLinks", typeof(DashboardLinkSettings));

    public string? Logs { get; set; }

    public string? Trace { get; set; }
}
