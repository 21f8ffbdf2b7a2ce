using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.TestKit.Versions;
using Microsoft.Extensions.Logging;

namespace Catga.Compatibility.Tests.Releases;

/// <summary>
/// Some internal names reach logs, other nodes and stored data, so renaming them would break applications. These tests
/// read the names from the libraries of the previous release and from today's. Catga.Architecture.Tests pins the log
/// categories.
/// </summary>
public sealed class InternalNameStabilityTests
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    [Fact]
    public Task Log_events_keep_their_IDs_names_and_properties() => AssertKeptAsync(types =>
        from type in types
        from method in type.GetMethods(Declared)
        let message = method.GetCustomAttribute<LoggerMessageAttribute>()
        where message is not null
        from property in method.GetParameters().Select(parameter => parameter.Name).Append("")
        select $"{message.EventId} {message.EventName ?? method.Name} {property}");

    // A node identifies a forwarded request by the name of its type.
    [Fact]
    public Task Requests_between_nodes_keep_their_type_names() => AssertKeptAsync(types =>
        from type in types
        where type.GetInterfaces().Any(each => each.Name == typeof(IRequest<>).Name)
        select type.FullName!);

    // The name of a type is not part of its JSON, so any type that has all the properties is a match.
    [Fact]
    public async Task JSON_objects_keep_their_property_names()
    {
        (Type[] released, Type[] today) = await LoadTypesAsync();
        HashSet<string>[] before = FindJsonObjects(released), after = FindJsonObjects(today);

        Assert.Contains(before, properties => properties.Count > 5);
        Assert.Empty(before
            .Where(properties => !after.Any(properties.IsSubsetOf))
            .Select(properties => string.Join(", ", properties)));
    }

    [Fact]
    public void The_stored_text_that_requests_a_stop_stays() => Assert.Equal(
        "Somebody has asked the run to stop.",
        typeof(Jobs.JobRun).GetField("StopRequested", Declared)!.GetRawConstantValue());

    [Fact]
    public void The_sentence_by_which_nodes_recognize_a_second_transaction_stays() => Assert.Equal(
        "Catga begins a transaction for String.",
        typeof(IMediator).Assembly.GetTypes().Single(type => type.FullName == "Catga.Failures")
            .GetMethod("HasTransaction", Declared)!.Invoke(obj: null, [typeof(string)]));

    private static async Task AssertKeptAsync(Func<Type[], IEnumerable<string>> findNames)
    {
        (Type[] released, Type[] today) = await LoadTypesAsync();
        string[] before = [.. findNames(released).Distinct(StringComparer.Ordinal)];
        TestContext.Current.TestOutputHelper?.WriteLine($"The release has {before.Length} names.");

        Assert.NotEmpty(before);
        Assert.Empty(before.Except(findNames(today), StringComparer.Ordinal));
    }

    private static HashSet<string>[] FindJsonObjects(Type[] types) =>
    [
        .. from type in types
           where type.IsSubclassOf(typeof(JsonSerializerContext))
           let context = type.GetProperty("Default")!.GetValue(obj: null)
           from property in type.GetProperties()
           where property.PropertyType.IsSubclassOf(typeof(JsonTypeInfo))
           let contract = (JsonTypeInfo)property.GetValue(context)!
           select contract.Properties.Select(each => each.Name).ToHashSet(StringComparer.Ordinal),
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
            Assembly[] assemblies = [.. libraries.Select(name => context.LoadFromAssemblyPath(Path.Combine(folder, name)))];
            return [.. assemblies.SelectMany(assembly => assembly.GetTypes())];
        }
    }
}
