using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging;

/// <summary>
/// Detects whether application code runs while an object is deserialized: a constructor, a setter or a callback. Such
/// code can change a value.
/// </summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Code that cannot be seen counts as plain.")]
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
                    && !OnlyStores(constructor, contract)));
    }

    private static bool HasOwnAccessor(JsonPropertyInfo member) =>
        (member.Set is not null || member.AssociatedParameter is not null)
        && member.AttributeProvider is PropertyInfo property
        && !Array.TrueForAll(property.GetAccessors(nonPublic: true), IsCompilerGenerated);

    /// <summary>
    /// Whether a constructor is that of a positional record, and stores each argument as it is. Most messages are such
    /// records, and they need no copy. Only the instructions show an initializer such as <c>= Price * 100</c>.
    /// </summary>
    private static bool OnlyStores(ConstructorInfo constructor, JsonTypeInfo contract)
    {
        int parameters = constructor.GetParameters().Length;
        return parameters == 0
            || (IsPositional(contract.Type, parameters)
                && constructor.GetMethodBody()?.GetILAsByteArray() is { } code
                && contract.Properties.All(member =>
                    member is not { Get: not null, AssociatedParameter: { IsMemberInitializer: false } parameter }
                    || AssignsField(
                        code, parameter.Position + 1, new BackingFieldAccessor(member.AttributeProvider).Field)));
    }

    private static bool IsPositional(Type type, int parameters) => Array.Exists(type.GetMethods(), method =>
        method.Name is "Deconstruct" && method.DeclaringType == type && IsCompilerGenerated(method)
        && method.GetParameters().Length == parameters);

    /// <summary>Searches for the instructions of <c>this.field = argument</c>.</summary>
    private static bool AssignsField(ReadOnlySpan<byte> code, int argument, FieldInfo? field)
    {
        const int ShortArguments = 4;
        if (field is null)
            return false;

        byte[] load = argument < ShortArguments
            ? [(byte)(OpCodes.Ldarg_0.Value + argument)]
            : [(byte)OpCodes.Ldarg_S.Value, (byte)argument];

        // The IL of a generic type does not refer to a field by the field's own metadata token.
        byte[] token = field.DeclaringType!.IsGenericType ? [] : BitConverter.GetBytes(field.MetadataToken);
        return code.IndexOf([(byte)OpCodes.Ldarg_0.Value, .. load, (byte)OpCodes.Stfld.Value, .. token]) >= 0;
    }

    private static bool IsCompilerGenerated(MethodInfo method) =>
        method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
}
