using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Catga.Behaviors;

/// <summary>The validation metadata of one type: its rules, its properties and its items.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = AnnotationDetector.IsPreserved)]
internal sealed class AnnotatedType
{
    internal AnnotatedType(Type type)
    {
        IsFrameworkType = FrameworkTypes.Contain(type);
        IsCollection = type.GetInterfaces().Any(each => each == typeof(ICollection)
            || (each.IsGenericType && each.GetGenericTypeDefinition() is { } definition
                && (definition == typeof(ICollection<>) || definition == typeof(IReadOnlyCollection<>))));
        HasItems = AnnotationDetector.CanHoldRules(type)
            && (type.IsAssignableTo(typeof(ITuple)) || HasItemsWithRules(type));
        if (IsFrameworkType && !IsPair(type))
            return;

        Attributes = [.. type.GetCustomAttributes<ValidationAttribute>(inherit: true)];
        ValidatesItself = type.IsAssignableTo(typeof(IValidatableObject));
        HasAsyncRules = type.IsAssignableTo(typeof(IAsyncValidatableObject))
            || Array.Exists(Attributes, attribute => attribute is AsyncValidationAttribute);
        Properties = [.. AnnotatedProperty.AllOf(type).Where(each => each.Attributes.Length > 0 || each.CanHoldRules)];
    }

    /// <summary>The annotations of the class itself.</summary>
    internal ValidationAttribute[] Attributes { get; } = [];

    internal bool ValidatesItself { get; }

    /// <summary>True when a rule for the whole object is asynchronous.</summary>
    internal bool HasAsyncRules { get; }

    /// <summary>The properties with annotations, and those whose values can have some.</summary>
    internal AnnotatedProperty[] Properties { get; } = [];

    /// <summary>True for lists, dictionaries and tuples whose items can have rules.</summary>
    internal bool HasItems { get; }

    /// <summary>False for a lazily evaluated sequence, which may be infinite.</summary>
    internal bool IsCollection { get; }

    /// <summary>True for framework types. They have no rules, but their items can have some.</summary>
    internal bool IsFrameworkType { get; }

    internal bool IsEmpty => !HasItems && !ValidatesItself && Attributes.Length == 0 && Properties.Length == 0;

    // A sequence that is not a collection may be readable only once, so it is read only if its items declare rules.
    private bool HasItemsWithRules(Type type)
    {
        if (type == typeof(string) || !type.IsAssignableTo(typeof(IEnumerable)))
            return false;

        Type item = type.GetInterfaces()
            .FirstOrDefault(each => each.IsGenericType && each.GetGenericTypeDefinition() == typeof(IEnumerable<>))
            ?.GenericTypeArguments[0] ?? typeof(object);
        return AnnotationDetector.CanHoldRules(item) && (IsCollection || AnnotationDetector.DeclaresRules(item));
    }

    private static bool IsPair(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
}
