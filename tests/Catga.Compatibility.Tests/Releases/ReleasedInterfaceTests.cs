using System.Reflection;
using System.Text.RegularExpressions;
using Catga.TestKit.Versions;

namespace Catga.Compatibility.Tests.Releases;

/// <summary>
/// Users implement interfaces and derive from abstract classes. A new member that they must write would break their
/// programs, but the lists of the public API only notice members that are missing.
/// </summary>
public sealed partial class ReleasedInterfaceTests
{
    private static readonly string[] Shipped =
    [
        .. Directory.GetDirectories(Path.Combine(Release.Repository, "src"))
            .Select(project => Path.Combine(project, "PublicAPI.Shipped.txt"))
            .Where(File.Exists)
            .SelectMany(File.ReadLines)
            .Select(WithoutDetails),
    ];

    [Fact]
    public void A_type_of_a_release_gets_no_new_member_that_users_must_implement()
    {
        string[] required =
        [
            .. Directory.GetFiles(AppContext.BaseDirectory, "Catga*.dll")
                .Where(file => !file.EndsWith(".Tests.dll", StringComparison.Ordinal) && Path.GetFileName(file) != "Catga.TestKit.dll")
                .SelectMany(file => Assembly.LoadFrom(file).GetExportedTypes())
                .Where(type => Shipped.Contains(NameOf(type)))
                .SelectMany(type => type.GetMethods(
                    BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static
                    | BindingFlags.DeclaredOnly))
                .Where(method => method.IsAbstract && !method.IsAssembly && !method.IsFamilyAndAssembly)
                .Where(method => !method.Name.StartsWith("remove_", StringComparison.Ordinal)) // Events also have add.
                .Select(NameOf),
        ];

        Assert.NotEmpty(required);
        Assert.Empty(required.GroupBy(member => member)
            .Where(overloads => overloads.Count() > Shipped.Count(member => member == overloads.Key))
            .Select(overloads => overloads.Key));
    }

    private static string NameOf(Type type) => WithoutArity().Replace(type.FullName!, "").Replace('+', '.');

    private static string NameOf(MethodInfo method) =>
        NameOf(method.DeclaringType!) + "." + (method.IsSpecialName && method.Name.Split('_', 2) is [var kind, var name]
            ? kind is "add" ? name : $"{name}.{kind}"
            : TypeParameters().Replace(method.Name, ""));

    /// <summary>Removes modifiers, type parameters, parameters and the type of the result.</summary>
    private static string WithoutDetails(string symbol)
    {
        string name = symbol.Split(" -> ")[0].Split('(')[0].Split(" = ")[0];
        while (TypeParameters().IsMatch(name))
            name = TypeParameters().Replace(name, "");
        return name.Split(' ')[^1];
    }

    [GeneratedRegex("<[^<>]*>", RegexOptions.None, 1000)]
    private static partial Regex TypeParameters();

    [GeneratedRegex("`[0-9]+", RegexOptions.None, 1000)]
    private static partial Regex WithoutArity();
}
