using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.TestKit.Versions;

namespace Catga.Compatibility.Tests.Releases;

/// <summary>
/// Some internal names reach other nodes and stored data, so renaming them would break an upgrade. These tests read the
/// names from the libraries of the previous release and from today's.
/// </summary>
public sealed class InternalNameStabilityTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    // The previous release declares these, but never sends the requests and never reads the property.
    private static readonly string[] Unused = ["Catga.Cluster.Owners.YieldKey", "Catga.Jobs.Operating.AddRun", "ExtendsLocks"];

    // A node identifies a forwarded request by the name of its type.
    [Fact]
    public async Task Requests_between_nodes_keep_their_type_names()
    {
        (Type[] released, Type[] today) = await LoadTypesAsync();
        string[] before = FindRequestNames(released);

        Assert.NotEmpty(before);
        Assert.Empty(before.Except([.. FindRequestNames(today), .. Unused], StringComparer.Ordinal));
    }

    // The name of a type is not part of its JSON, so any type that has all the properties is a match.
    [Fact]
    public async Task JSON_objects_keep_their_property_names()
    {
        (Type[] released, Type[] today) = await LoadTypesAsync();
        HashSet<string>[] before = FindJsonObjects(released), after = FindJsonObjects(today);

        Assert.Contains(before, properties => properties.Count > 5);
        Assert.Empty(before
            .Where(properties => !after.Any(today => properties.Except(Unused, StringComparer.Ordinal).All(today.Contains)))
            .Select(properties => string.Join(", ", properties)));
    }

    [Fact]
    public void The_stored_text_that_requests_a_stop_stays() => Assert.Equal(
        "Somebody has asked the run to stop.",
        typeof(Jobs.JobRun).GetField("StopRequested", Declared)!.GetRawConstantValue());

    private static string[] FindRequestNames(Type[] types) =>
    [
        .. from type in types
           where type.GetInterfaces().Any(each => each.Name == typeof(IRequest<>).Name)
           select type.FullName!,
    ];

    private static HashSet<string>[] FindJsonObjects(Type[] types) =>
    [
        .. from type in types
           where type.IsSubclassOf(typeof(JsonSerializerContext))
           let context = type.GetProperty("Default")!.GetValue(obj: null)
           from property in type.GetProperties()
           where property.PropertyType.IsSubclassOf(typeof(JsonTypeInfo))
           let contract = (JsonTypeInfo)property.GetValue(context)!
           select contract.Properties.Where(each => each.Get is not null).Select(each => each.Name).ToHashSet(StringComparer.Ordinal),
    ];

    private static async Task<(Type[] Released, Type[] Today)> LoadTypesAsync()
    {
        string release = await Release.Previous.BuildAsync();
        string[] libraries =
        [
            .. Directory.GetFiles(release, "Catga*.dll")
                .Select(file => Path.GetFileName(file))
                .Where(name => File.Exists(Path.Combine(AppContext.BaseDirectory, name))),
        ];
        return (Load(release), Load(AppContext.BaseDirectory));

        Type[] Load(string folder)
        {
            AssemblyLoadContext context = new(folder);
            Assembly[] assemblies =
            [
                .. libraries.Select(name => Path.Combine(folder, name)).Select(context.LoadFromAssemblyPath),
            ];
            return [.. assemblies.SelectMany(assembly => assembly.GetTypes())];
        }
    }
}
