using System.Reflection;

namespace Catga;

/// <summary>Reads the attributes of the application's classes.</summary>
internal static class AttributeReader
{
    /// <summary>Returns the attribute of a class, a property or an assembly itself; null if it has none.</summary>
    internal static TAttribute? Find<TAttribute>(ICustomAttributeProvider member)
        where TAttribute : Attribute
    {
        try
        {
            return (TAttribute?)member.GetCustomAttributes(typeof(TAttribute), inherit: false).FirstOrDefault();
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // The assembly of another attribute can be missing at run time. The startup check warns about it.
            return null;
        }
    }
}
