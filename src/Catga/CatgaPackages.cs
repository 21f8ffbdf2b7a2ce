using System.Collections.Concurrent;
using System.Reflection;

namespace Catga;

/// <summary>Distinguishes the types of Catga's packages from those of the application.</summary>
internal static class CatgaPackages
{
    private static readonly ConcurrentDictionary<Assembly, bool> Known = new();

    /// <summary>Whether the assembly of a type has the mark that Directory.Build.props adds.</summary>
    internal static bool Contain(Type? type) => type is not null && Known.GetOrAdd(
        type.Assembly,
        static assembly =>
            assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Any(each => each.Key == "IsCatgaPackage"));
}
