using System.Collections.Concurrent;
using System.Reflection;

namespace Catga;

/// <summary>Distinguishes the types of Catga's packages from those of the application.</summary>
internal static class CatgaPackages
{
    private static readonly ConcurrentDictionary<Assembly, bool> Known = new();

    /// <remarks>Directory.Build.props marks the assemblies.</remarks>
    internal static bool Contain(Type? type) => type is not null && Known.GetOrAdd(
        type.Assembly,
        static assembly =>
            assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Any(each => each.Key == "IsCatgaPackage"));
}
