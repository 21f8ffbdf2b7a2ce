using System.Globalization;
using System.Text;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Reading;

/// <summary>Creates identifiers from type names and assembly names.</summary>
internal static class GeneratedIdentifiers
{
    /// <summary>
    /// Creates the first part of a class name from a type name: <c>PlaceOrder</c>, <c>Outer_Inner</c>,
    /// <c>Get_Order_1f2e3d4c</c>.
    /// </summary>
    internal static string Of(INamedTypeSymbol type)
    {
        // A single underscore separates nested types, so an underscore within a name is doubled.
        string own = type.Name.Replace("_", "__");
        string name = type.ContainingType is { } outer ? Of(outer) + "_" + own : own;
        if (type.TypeArguments.IsEmpty)
            return name;

        // Type arguments from different namespaces can have the same short name. The hash makes the result unique.
        string arguments = string.Join("_", type.TypeArguments.Select(argument => argument.Name));
        return $"{name}_{OfText(arguments)}_{Hash(type.FullName())}";
    }

    /// <summary>Creates an identifier from an assembly name. Different names give different identifiers.</summary>
    internal static string OfAssembly(string assemblyName)
    {
        StringBuilder code = new();
        foreach (char each in assemblyName)
        {
            if (each == '.')
                code.Append('_');
            else if (each == '_')
                code.Append("__");
            else if (char.IsLetterOrDigit(each))
                code.Append(each);
            else
                code.Append('_').Append(((int)each).ToString("x", CultureInfo.InvariantCulture)).Append('_');
        }

        return char.IsDigit(code[0]) ? "_" + code : code.ToString();
    }

    private static string OfText(string text) => new([.. text.Select(each => char.IsLetterOrDigit(each) ? each : '_')]);

    // This is the FNV-1a hash. Unlike string.GetHashCode, it is the same in every process.
    private static string Hash(string text)
    {
        uint hash = 2166136261;
        foreach (char each in text)
            hash = unchecked((hash ^ each) * 16777619);
        return hash.ToString("x8", CultureInfo.InvariantCulture);
    }
}
