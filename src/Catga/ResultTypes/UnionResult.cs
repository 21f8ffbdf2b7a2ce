using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Catga.ResultTypes;

/// <summary>The unions of C#, whose cases fail like those of the package OneOf.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = IsPreserved)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = IsPreserved)]
internal sealed class UnionResult(Type type) : OneOfResult(type, [.. FindFactories(type).Select(CaseOf)])
{
    private readonly PropertyInfo? _value = FindProperty(FindProvider(type) ?? type, "Value");

    /// <summary>Returns the method that creates each case; none if the type is not a union.</summary>
    internal static MethodBase[] FindFactories(Type union) => !union.IsDefined(typeof(UnionAttribute), inherit: false)
        ? []
        :
        [
            .. (FindProvider(union)?.GetMethods().Where(each => each is { IsStatic: true, Name: "Create" })
                    ?? (IEnumerable<MethodBase>)union.GetConstructors())
                .Where(each => each.GetParameters().Length == 1),
        ];

    internal static Type CaseOf(MethodBase factory) =>
        factory.GetParameters()[0].ParameterType is var type && type.IsByRef ? type.GetElementType()! : type;

    internal override object? CaseValueOf(object union) => _value?.GetValue(union);

    // A handwritten union can declare its members in this nested interface.
    private static Type? FindProvider(Type union) =>
        Array.Find(union.GetInterfaces(), each => each.Name is "IUnionMembers");
}
