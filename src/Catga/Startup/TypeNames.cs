namespace Catga.Startup;

/// <summary>Formats the names of application types for warnings.</summary>
internal static class TypeNames
{
    /// <summary>Returns a name such as <c>CreateOrder.Command</c>, without the namespace and type parameters.</summary>
    /// <remarks>Many applications nest classes named Command, Query and Handler in each feature.</remarks>
    internal static string Of(Type type) => type is { DeclaringType: { } outer, IsGenericParameter: false }
        ? $"{Of(outer)}.{Failures.ShortName(type)}"
        : Failures.ShortName(type);
}
