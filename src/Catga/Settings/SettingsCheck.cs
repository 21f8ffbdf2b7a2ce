using Catga.Startup;
using Microsoft.Extensions.Configuration;

namespace Catga.Settings;

/// <summary>Finds settings that cannot be read, that are misspelled, or that nothing reads.</summary>
internal sealed class SettingsCheck(IEnumerable<SettingsSection> sections, IConfiguration? configuration = null)
    : IStartupCheck
{
    /// <summary>The sections of all packages. One file of settings can serve processes with different parts.</summary>
    internal static IReadOnlyList<string> Paths { get; } =
    [
        "Catga:DashboardLinks", "Catga:Database", "Catga:Http", "Catga:InMemoryInbox",
        "Catga:InMemoryOutbox", "Catga:Jobs", "Catga:Messages", "Catga:Outbox", "Catga:RabbitMq", "Catga:Retry",
        "Catga:Store", "Catga:Timeout", "Cluster:Broadcast", "Cluster:Etcd", "Cluster:Lease", "Cluster:Locks",
        "Cluster:QuickTakeover", "Cluster:Raft", "Cluster:Tasks",
    ];

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (configuration is null)
            return default;

        SettingsReader root = new(configuration.GetSection(SettingsSection.Root));
        root.Leave([.. Paths.Where(IsBelowRoot).Select(path => path[(SettingsSection.Root.Length + 1)..])]);
        _ = root.Value(nameof(CatgaOptions.CreatesLogScopes), typeof(bool));
        root.Leave(nameof(CatgaOptions.NoWarn), nameof(CatgaOptions.WarningsAsErrors));
        root.CheckNames();
        Report(root, report);

        foreach (SettingsSection section in sections)
        {
            IConfigurationSection settings = configuration.GetSection(section.Path);
            Report(section.Read(settings, options: null), report);
            if (settings.Value is { Length: > 0 } && !section.IsShared)
            {
                report.Add(
                    WarningCode.InvalidSetting,
                    $"{section.Path} has a value, but it must contain settings, such as {Example(section)}.");
            }

            if (section.TopPath is { } top)
                CheckTop(section, settings, configuration.GetSection(top), report);
        }

        foreach (string path in Paths.Where(path => !IsRead(path) && configuration.GetSection(path).Exists()))
        {
            report.Add(
                WarningCode.UnusedSection,
                $"{path} has no effect, because this application does not use that part of Catga.");
        }

        return default;
    }

    internal static string DescribeUnknown(IEnumerable<string> settings) =>
        $"Catga has no settings with these names: {string.Join(", ", settings)}. Correct or remove them.";

    private static bool IsBelowRoot(string path) => path.StartsWith(SettingsSection.Root, StringComparison.Ordinal);

    private static string Example(SettingsSection section) => $"{section.Path}:{section.Properties.First().Name}";

    private static void Report(SettingsReader reader, StartupReport report)
    {
        reader.Mistakes.ForEach(mistake => report.Add(WarningCode.InvalidSetting, mistake));
        if (reader.Warnings.Count > 0)
            report.Add(WarningCode.InvalidSetting, DescribeUnknown(reader.Warnings));
    }

    // A section without the Catga prefix can belong to the application, so unknown names are not reported.
    // Settings in Jobs and Store once took effect, so ignoring them would silently change a limit.
    private static void CheckTop(
        SettingsSection section, IConfigurationSection own, IConfigurationSection top, StartupReport report)
    {
        foreach (string name in section.Properties.Select(each => each.Name)
            .Where(name => top.GetSection(name).Exists() && !own.GetSection(name).Exists()))
        {
            report.Add(
                top.Path is "Jobs" or "Store" && name != "MaxConcurrency"
                    ? WarningCode.InvalidSetting
                    : WarningCode.SettingWithoutPrefix,
                $"Catga does not read {top.Path}:{name}. Rename it to {own.Path}:{name}. If your application uses the "
                + "setting itself, keep it, and set both.");
        }
    }

    private bool IsRead(string path) => sections.Any(section =>
        section.Path == path || section.Properties.Any(property => $"{section.Path}:{property.Name}" == path));
}
