using System.Collections.Concurrent;
using System.Reflection;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>The places to which handlers copy the keys of entities, as the source generator has found them.</summary>
internal sealed class KeyCopies(HandlerDatabaseAccessInspector inspector)
{
    private readonly ConcurrentDictionary<Assembly, HashSet<string?>> _byAssembly = [];

    /// <summary>Whether a member of a message gets the key. The response itself has the empty member.</summary>
    internal bool Contain(Type request, IEntityType entity, string message, string member)
    {
        string key = entity.FindPrimaryKey()!.Properties[0].Name;
        string place = member.Length == 0 ? "" : $"{message}.{member}";
        return inspector.HandlersOf(request).Select(handler => _byAssembly.GetOrAdd(handler.Assembly, Read)).Any(
            copies => entity.GetAllBaseTypesInclusive()
                .Any(type => copies.Contains($"{request.Name} {type.ClrType.Name}.{key} {place}")));
    }

    private static HashSet<string?> Read(Assembly assembly) => new(
        assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Where(each => each.Key == "Catga.KeyCopy")
            .Select(each => each.Value),
        StringComparer.OrdinalIgnoreCase);
}
