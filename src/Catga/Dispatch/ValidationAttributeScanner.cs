using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Catga.Dispatch;

/// <summary>Finds data annotations, such as <c>[Range]</c>, in a request and in the types that it contains.</summary>
/// <remarks>It compares names, so that a program without annotations does not load their assembly.</remarks>
internal sealed class ValidationAttributeScanner
{
    private const string Namespace = "System.ComponentModel.DataAnnotations.";

    // Limits the recursion, because a generic type can expand infinitely.
    private const int MaxDepth = 5;

    private readonly Dictionary<Type, bool> _knownTypes = [];

    internal bool AreIn(Type type, int level = 0)
    {
        if (level > MaxDepth)
            return false;

        if (_knownTypes.TryAdd(type, false))
            _knownTypes[type] = Search(type, level + 1);

        return _knownTypes[type];
    }

    private static bool IsRule(CustomAttributeData attribute)
    {
        Type? type = attribute.AttributeType;
        while (type is not null && type.FullName != Namespace + "ValidationAttribute")
            type = type.BaseType;

        return type is not null;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "A member that is gone needs no warning.")]
    private bool Search(Type type, int level)
    {
        if (type.HasElementType)
            return AreIn(type.GetElementType()!, level);

        if (type.Namespace?.Split('.')[0] is "System" or "Microsoft")
            return Array.Exists(type.GenericTypeArguments, argument => AreIn(argument, level));

        PropertyInfo[] properties = type.GetProperties();
        return Array.Exists(type.GetInterfaces(), each => each.FullName == Namespace + "IValidatableObject")
            || type.GetCustomAttributesData()
                .Concat(properties.SelectMany(property => property.GetCustomAttributesData()))
                .Concat(type.GetConstructors().SelectMany(constructor => constructor.GetParameters())
                    .SelectMany(parameter => parameter.GetCustomAttributesData()))
                .Any(IsRule)
            || Array.Exists(properties, property => AreIn(property.PropertyType, level));
    }
}
