using System.Reflection;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Lists the types that the application's objects can contain, without those that a context has.</summary>
internal static class ContainedTypes
{
    // A generic type can contain itself with ever longer type arguments.
    private const int MaxTypes = 1000;

    /// <summary>Lists the given types, and those of their fields and properties at any depth.</summary>
    internal static HashSet<Type> Of(IEnumerable<Type> roots)
    {
        HashSet<Type> seen = [.. roots];
        Queue<Type> open = new(seen);
        while (seen.Count < MaxTypes && open.TryDequeue(out Type? type))
        {
            foreach (Type part in PartsOf(type).Where(seen.Add))
                open.Enqueue(part);
        }

        return seen;
    }

    private static Type[] PartsOf(Type type)
    {
        if (type.HasElementType)
            return [type.GetElementType()!];
        if (FrameworkTypes.IsOfDotNet(type) || CatgaPackages.Contain(type))
            return type.GenericTypeArguments;
        if (type.IsAssignableTo(typeof(DbContext)) || FrameworkTypes.Contain(type))
            return [];

        try
        {
            return
            [
                .. ObjectSnapshot.FieldsOf(type).Select(field => field.FieldType),
                .. type.GetProperties(BindingFlags.Instance | BindingFlags.Public).Select(each => each.PropertyType),
            ];
        }
        catch (SystemException)
        {
            // The program lacks an assembly that a member needs.
            return [];
        }
    }
}
