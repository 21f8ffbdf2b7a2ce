using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging;

/// <summary>
/// Detects whether application code runs while an object is deserialized: a constructor, a setter or a callback. Such
/// code can change a value.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Code that cannot be seen counts as plain.")]
internal static class DeserializationHookDetector
{
    internal static bool RunsFor(JsonTypeInfo contract, bool usesParameters)
    {
        if (BackingFieldAccessor.IsOfTheFramework(contract.Type))
            return false;
        if (contract.OnDeserialized is not null)
            return true;

        // With Native AOT, compiler-generated code cannot be distinguished from application code.
        return RuntimeFeature.IsDynamicCodeSupported
            && (contract.Properties.Any(HasOwnAccessor)
                || (usesParameters && contract.ConstructorAttributeProvider is ConstructorInfo constructor
                    && !IsPositional(contract.Type, constructor.GetParameters().Length)));
    }

    private static bool HasOwnAccessor(JsonPropertyInfo member) =>
        (member.Set is not null || member.AssociatedParameter is not null)
        && member.AttributeProvider is PropertyInfo property
        && !Array.TrueForAll(property.GetAccessors(nonPublic: true), IsCompilerGenerated);

    /// <summary>Whether a constructor is that of a positional record, which has no body.</summary>
    private static bool IsPositional(Type type, int parameters) => parameters == 0
        || Array.Exists(type.GetMethods(), method => method.Name is "Deconstruct" && method.DeclaringType == type
            && IsCompilerGenerated(method) && method.GetParameters().Length == parameters);

    private static bool IsCompilerGenerated(MethodInfo method) =>
        method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
}
