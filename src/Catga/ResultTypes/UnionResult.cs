using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Catga.ResultTypes;

/// <summary>The unions of C#, whose cases fail like those of the package OneOf.</summary>
internal sealed class UnionResult(Type type) : OneOfResult(type, [.. FindConstructors(type).Select(CaseOf)])
{
    /// <summary>Returns the constructor for each case; none if the type is not a union.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = IsPreserved)]
    internal static ConstructorInfo[] FindConstructors(Type union) => union.IsAssignableTo(typeof(IUnion))
        ? Array.FindAll(union.GetConstructors(), static each => each.GetParameters().Length == 1)
        : [];

    internal static Type CaseOf(ConstructorInfo constructor) => constructor.GetParameters()[0].ParameterType;
}
