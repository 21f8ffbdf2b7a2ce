using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Catga.Behaviors;

/// <summary>A public property and its annotations.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = AnnotationDetector.IsPreserved)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = AnnotationDetector.IsPreserved)]
internal sealed class AnnotatedProperty
{
    private readonly PropertyInfo _property;
    private readonly Lazy<bool> _declaresRules;
    private readonly bool _needsContext;

    private AnnotatedProperty(PropertyInfo property)
    {
        _property = property;
        _declaresRules = new(() => Attributes!.Length > 0 || AnnotationDetector.DeclaresRules(property.PropertyType));

        // The compiler puts an attribute of a positional record on the parameter, and not on the property.
        IEnumerable<ValidationAttribute> ofParameters = property.DeclaringType!.GetConstructors()
            .SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => parameter.Name == property.Name && parameter.ParameterType == property.PropertyType)
            .SelectMany(parameter => parameter.GetCustomAttributes<ValidationAttribute>());
        Attributes = [.. Attribute.GetCustomAttributes(property).OfType<ValidationAttribute>(), .. ofParameters];
        AsyncAttributes = [.. Attributes.OfType<AsyncValidationAttribute>()];
        SyncAttributes = [.. Attributes.Where(attribute => attribute is not AsyncValidationAttribute)];
        HasCustomRules = Array.Exists(Attributes, attribute =>
            attribute.GetType().Assembly != typeof(ValidationAttribute).Assembly
            || attribute is CustomValidationAttribute);
        _needsContext = HasCustomRules || Array.Exists(Attributes, attribute => attribute is CompareAttribute);
        CanHoldRules = AnnotationDetector.CanHoldRules(property.PropertyType);
        IsStored = property.DeclaringType.GetField(
            $"<{property.Name}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic) is not null;
    }

    internal string Name => _property.Name;

    internal Type Type => _property.PropertyType;

    internal ValidationAttribute[] Attributes { get; }

    internal ValidationAttribute[] SyncAttributes { get; }

    internal ValidationAttribute[] AsyncAttributes { get; }

    /// <summary>True when an annotation runs code of the application.</summary>
    internal bool HasCustomRules { get; }

    /// <summary>True when the value can be or contain an object with annotations.</summary>
    internal bool CanHoldRules { get; }

    /// <summary>True for an auto-property, whose getter returns a stored value instead of computing one.</summary>
    internal bool IsStored { get; }

    /// <summary>True when the property or its declared type has annotations.</summary>
    internal bool DeclaresRules => _declaresRules.Value;

    internal static IEnumerable<AnnotatedProperty> AllOf(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.CanRead && property.GetIndexParameters().Length == 0)
            .Where(property => !FrameworkTypes.Contain(property.DeclaringType!)
                || FrameworkTypes.Contain(type))
            .Select(property => new AnnotatedProperty(property));

    /// <summary>
    /// Returns true if a value is certainly valid. For the built-in annotations, this fast path avoids the objects that
    /// the validator allocates for each value.
    /// </summary>
    internal bool Accepts(object? value)
    {
        // As in the validator, the other annotations do not see a value that [Required] rejects.
        foreach (ValidationAttribute attribute in Attributes)
        {
            if (_needsContext || (attribute is RequiredAttribute && !attribute.IsValid(value)))
                return false;
        }

        foreach (ValidationAttribute attribute in Attributes)
        {
            if (!attribute.IsValid(value))
                return false;
        }

        return true;
    }

    /// <summary>
    /// Finds a range that throws an exception for a value, such as <c>[Range(1, 100)]</c> for a <c>long</c> that is
    /// too large for an <c>int</c>. Such a value is outside the range.
    /// </summary>
    internal RangeAttribute? FindRangeThatThrows(object? value) =>
        Attributes.OfType<RangeAttribute>().FirstOrDefault(range =>
        {
            try
            {
                range.IsValid(value);
                return false;
            }
            catch (Exception failure) when (failure is OverflowException or ArgumentException)
            {
                return true;
            }
        });

    /// <summary>Reads the value. An exception of the getter is thrown unchanged.</summary>
    internal object? Read(object owner) =>
        _property.GetValue(owner, BindingFlags.DoNotWrapExceptions, binder: null, index: null, culture: null);
}
