using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Catga.Behaviors;
using Catga.Cluster;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Raft.Hosting;
using Catga.Service.Tests.Shop;
using Catga.Settings;

namespace Catga.Service.Tests.Settings;

/// <summary>Compares the page of settings, and the schema that is made from it, with the options in the code.</summary>
public sealed class SettingsDocumentationTests
{
    private static readonly string Repository = FindRepository(AppContext.BaseDirectory);
    private static readonly string Page = File.ReadAllText(Path.Combine(Repository, "docs", "settings.md"));

    [Fact]
    public void The_page_lists_exactly_the_settings_that_are_read() => Assert.Equal(
        FindSettings().Keys.Order(StringComparer.Ordinal), ReadRows().Keys.Order(StringComparer.Ordinal), StringComparer.Ordinal);

    [Fact]
    public void The_defaults_on_the_page_are_those_of_the_code() => Assert.All(FindSettings(), static setting =>
    {
        if (Format(setting.Value.Default) is { } expected)
            Assert.StartsWith($"`{expected}`", ReadRows()[setting.Key].Default, StringComparison.Ordinal);
    });

    [Fact]
    public void Each_public_option_is_a_setting_or_is_listed_as_code_only()
    {
        // A node takes these from the Cluster section, or they contain other options.
        string[] indirect =
        [
            "NodeId", "LocalEndpoint", "Members", "JoinsExisting", "IsStandby", "IsObserver", "Metadata", "ElectionTimeout",
            "HeartbeatInterval", "PersistentStatePath", "Secret", "SecondarySecret",
        ];
        HashSet<PropertyInfo> settings = [.. FindSettings().Values.Select(setting => setting.Property)];

        string[] missing =
        [
            .. from file in Directory.GetFiles(AppContext.BaseDirectory, "Catga*.dll")
               where Path.GetFileName(file) != "Catga.TestKit.dll"
               from type in Assembly.LoadFrom(file).GetExportedTypes()
               where type.Name.EndsWith("Options", StringComparison.Ordinal) && type != typeof(PeerTlsOptions)
               from option in type.GetProperties()
               where !settings.Contains(option) && !(type == typeof(RaftHostOptions) && indirect.Contains(option.Name, StringComparer.Ordinal))
               where !Page.Contains($"`{type.Name}.{option.Name}`", StringComparison.Ordinal)
               select $"{type.Name}.{option.Name}",
        ];

        Assert.Empty(missing);
    }

    [Fact]
    public void The_startup_check_knows_all_sections() => Assert.Equal(
        FindSections().SelectMany(section => section.IsShared ? section.Properties.Select(each => $"{section.Path}:{each.Name}") : [section.Path])
            .Order(StringComparer.Ordinal),
        SettingsCheck.Paths,
        StringComparer.Ordinal);

    [Fact]
    public async Task The_schema_describes_the_settings_of_the_page()
    {
        string file = Path.Combine(Repository, "src", "Catga", "ConfigurationSchema.json");
        JsonObject schema = new() { ["type"] = "object" };
        foreach ((string path, (PropertyInfo property, _)) in FindSettings().OrderBy(each => each.Key, StringComparer.Ordinal))
        {
            JsonObject part = schema;
            foreach (string name in path.Split(':'))
                part = (JsonObject)((part["properties"] ??= new JsonObject())[name] ??= new JsonObject { ["type"] = "object" });

            Describe(part, property.PropertyType);
            if (property.Name is nameof(CatgaOptions.NoWarn) or nameof(CatgaOptions.WarningsAsErrors))
                part["type"] = new JsonArray("array", "string");
            part["description"] = $"{ReadRows()[path].Meaning}. Default: {ReadRows()[path].Default}.".Replace("`", "", StringComparison.Ordinal);
        }

        string text = schema.ToJsonString(new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }) + "\n";
        if (Environment.GetEnvironmentVariable("CATGA_UPDATE_SCHEMA") == "true")
            await File.WriteAllTextAsync(file, text, TestContext.Current.CancellationToken);

        Assert.True(
            text == (await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken)).ReplaceLineEndings("\n"),
            "The schema is out of date. Run this test with CATGA_UPDATE_SCHEMA=true.");
    }

    private static void Describe(JsonObject part, Type declared)
    {
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        part["type"] = type == typeof(bool) ? "boolean"
            : type == typeof(int) || type == typeof(long) ? "integer"
            : !type.IsGenericType ? "string"
            : type.GenericTypeArguments.Length == 1 ? "array" : "object";
        if (type.IsGenericType)
            Describe((JsonObject)(part[type.GenericTypeArguments.Length == 1 ? "items" : "additionalProperties"] = new JsonObject()), type.GenericTypeArguments[^1]);
        else if (type.IsEnum)
            part["enum"] = JsonSerializer.SerializeToNode(Enum.GetNames(type));
        else if (type == typeof(TimeSpan))
            part["pattern"] = @"^(\d+\.)?([01]?\d|2[0-3]):[0-5]?\d(:[0-5]?\d(\.\d+)?)?$";
    }

    // The page describes an empty default in words.
    private static string? Format(object? value) => value switch
    {
        null or "" or IDictionary or ICollection { Count: 0 } => null,
        bool flag => flag ? "true" : "false",
        TimeSpan { Milliseconds: > 0 } time => time.ToString().TrimEnd('0'),
        IEnumerable<TimeSpan> times => string.Join(", ", times),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture),
    };

    private static IEnumerable<SettingsSection> FindSections() =>
        new ServiceCollection().WithDatabase<ShopContext>().UseLeader().UseRabbitMq()
            .Concat(new ServiceCollection().WithReplicatedStore().AddMessageBroadcast().AddSingletonTasks<IKeyedTask>([]))
            .Concat(new ServiceCollection().AddInMemoryInbox().AddInMemoryOutbox().AddEtcdEngine("http://127.0.0.1:2379", "shop"))
            .Where(service => service.ServiceType == typeof(SettingsSection))
            .Select(service => (SettingsSection)service.ImplementationInstance!)
            .DistinctBy(section => section.Path, StringComparer.Ordinal);

    private static Dictionary<string, (PropertyInfo Property, object? Default)> FindSettings() =>
        FindSections().SelectMany(section => section.Properties.Select(property => (section.Path, Property: property)))
            .Concat(
                from type in (Type[])[typeof(RaftClusterConfiguration), typeof(ForwardingOptions), typeof(MembershipOptions)]
                from property in type.GetProperties()
                where !property.PropertyType.Name.EndsWith("Options", StringComparison.Ordinal)
                select (Path: type == typeof(RaftClusterConfiguration) ? "Cluster" : $"Cluster:{type.Name[..^"Options".Length]}", Property: property))
            .Concat(typeof(CatgaOptions).GetProperties().Select(property => (Path: SettingsSection.Root, Property: property)))
            .ToDictionary(
                each => $"{each.Path}:{each.Property.Name}",
                each => (each.Property, each.Property.GetValue(each.Path switch
                {
                    "Catga:Retry" => new ResilienceOptions().Retry,
                    _ => Activator.CreateInstance(each.Property.ReflectedType!),
                })),
                StringComparer.Ordinal);

    private static Dictionary<string, (string Meaning, string Default)> ReadRows() => (
        from section in Page.ReplaceLineEndings("\n").Split("\n## ").Skip(1).Select(text => text.Split('\n'))
        where !section[0].Contains(' ', StringComparison.Ordinal)
        from cells in section.Where(line => line.StartsWith("| `", StringComparison.Ordinal)).Select(line => line.Split('|', StringSplitOptions.TrimEntries))
        select KeyValuePair.Create($"{section[0]}:{cells[1].Trim('`')}", (cells[2], cells[3]))).ToDictionary(StringComparer.Ordinal);

    private static string FindRepository(string folder) =>
        File.Exists(Path.Combine(folder, "Catga.sln")) ? folder : FindRepository(Path.GetDirectoryName(folder)!);
}
