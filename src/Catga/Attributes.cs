using System.Reflection;

namespace Catga;

/// <summary>Reads the attributes of the application's classes.</summary>
internal static class Attributes
{
    /// <summary>Returns the attribute that a class or a property has itself; null if it has none.</summary>
    internal static TAttribute? Find<TAttribute>(MemberInfo member)
        where TAttribute : Attribute
    {
        try
        {
            return member.GetCustomAttribute<TAttribute>(inherit: false);
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // A program works without the assembly of another attribute. The check at the start warns of it.
            return null;
        }
    }
}
