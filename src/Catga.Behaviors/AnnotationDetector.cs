using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Catga.Behaviors;

/// <summary>Determines from a declared type whether its values can have annotations.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = IsPreserved)]
internal static class AnnotationDetector
{
    internal const string IsPreserved = "The generator keeps the members of all types that lead to an annotation.";

    private const int MaxTypes = 100;

    /// <summary>False if no value can have or contain annotations, like numbers, strings and lists of them.</summary>
    internal static bool CanHoldRules(Type type)
    {
        if (type.IsPrimitive || type.IsEnum || type.IsPointer || type.IsByRef || type.IsByRefLike
            || type == typeof(string))
        {
            return false;
        }

        if (type.HasElementType)
            return CanHoldRules(type.GetElementType()!);
        if (!FrameworkTypes.Contain(type))
            return true;
        return type.IsGenericType ? Array.Exists(type.GenericTypeArguments, CanHoldRules) : CanBeImplemented(type);
    }

    /// <summary>True when the type, its items or its properties have annotations.</summary>
    internal static bool DeclaresRules(Type type) => DeclaresRules(type, []);

    /// <summary>False if a request is certain to have only built-in annotations, which use no services.</summary>
    internal static bool MayHaveCustomRules(Type request) => MayHaveCustomRules(request, []);

    private static bool MayHaveCustomRules(Type exact, HashSet<Type> seen)
    {
        if (!seen.Add(exact))
            return false;

        // A generic type can contain itself with ever longer type arguments.
        AnnotatedType type = new(exact);
        return seen.Count > MaxTypes || type.ValidatesItself || type.HasItems || type.Attributes.Length > 0
            || Array.Exists(type.Properties, property => property.HasCustomRules || MayHold(property.Type));

        bool MayHold(Type declared) => declared switch
        {
            _ when !CanHoldRules(declared) => false,
            { HasElementType: true } => MayHold(declared.GetElementType()!),
            { IsGenericType: true } when FrameworkTypes.Contain(declared) =>
                Array.Exists(declared.GenericTypeArguments, MayHold),
            _ => !declared.IsSealed || MayHaveCustomRules(declared, seen),
        };
    }

    // Only these framework types can have subtypes in the application. Trimming can hide the constructor of object.
    private static bool CanBeImplemented(Type type) =>
        type.IsInterface || type == typeof(object)
        || (!type.IsSealed && Array.Exists(
            type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
            constructor => constructor.IsPublic || constructor.IsFamily || constructor.IsFamilyOrAssembly));

    private static bool DeclaresRules(Type type, HashSet<Type> seen)
    {
        if (type.HasElementType)
            return DeclaresRules(type.GetElementType()!, seen);
        if (FrameworkTypes.Contain(type))
            return type.GenericTypeArguments.Any(argument => DeclaresRules(argument, seen));
        return seen.Add(type)
            && (type.IsAssignableTo(typeof(IValidatableObject))
                || type.IsDefined(typeof(ValidationAttribute), inherit: true)
                || AnnotatedProperty.AllOf(type).Any(property => property.Attributes.Length > 0)
                || type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                    .Any(property => DeclaresRules(property.PropertyType, seen)));
    }
}
