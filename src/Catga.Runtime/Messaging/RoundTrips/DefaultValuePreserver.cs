using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging;

/// <summary>
/// Serializes a null or default value that the options would omit, if the member's initial value is different.
/// Otherwise, the deserialized object would keep that initial value.
/// </summary>
internal static class DefaultValuePreserver
{
    internal static void KeepIn(JsonTypeInfo contract)
    {
        Lazy<object?> empty = new(() => CreateEmpty(contract));
        foreach (JsonPropertyInfo member in contract.Properties)
        {
            // A property that the constructor sets only looks read-only.
            if (contract.Options.IgnoreReadOnlyProperties
                && member is { Get: not null, Set: null, AssociatedParameter: not null })
            {
                member.ShouldSerialize ??= static (_, _) => true;
            }

            if (member.Get is not { } read || (member.Set is null && member.AssociatedParameter is null)
                || !IsOmitted(member, contract.Type, out object? omitted))
            {
                continue;
            }

            Lazy<bool> startsSo = new(() =>
                member.AssociatedParameter is { IsMemberInitializer: false } parameter && contract.CreateObject is null
                    ? !NeedsObject(member)
                        && (parameter.DefaultValue is null || Equals(parameter.DefaultValue, omitted))
                    : StartsWith(empty.Value, read, omitted));
            Func<object, object?, bool> isWritten = member.ShouldSerialize ?? ((_, value) => !Equals(value, omitted));
            member.ShouldSerialize =
                (owner, value) => isWritten(owner, value) || (Equals(value, omitted) && !startsSo.Value);
        }
    }

    /// <summary>Whether a parameter needs an object, so that JSON without one must be of another release.</summary>
    internal static bool NeedsObject(JsonPropertyInfo member) => !member.PropertyType.IsValueType
        && member.AssociatedParameter is { HasDefaultValue: false, IsMemberInitializer: false, IsNullable: false };

    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "A default value needs no constructor.")]
    private static bool IsOmitted(JsonPropertyInfo member, Type owner, out object? omitted)
    {
        // Without the attribute, a ShouldSerialize condition comes from the application, and is left unchanged.
        JsonIgnoreCondition condition = JsonIgnoreConditions.Find(member.AttributeProvider, owner)
            ?? (member.ShouldSerialize is null ? member.Options.DefaultIgnoreCondition : JsonIgnoreCondition.Never);
        bool hasNull = !member.PropertyType.IsValueType || Nullable.GetUnderlyingType(member.PropertyType) is not null;
        bool isOmitted = condition == JsonIgnoreCondition.WhenWritingDefault
            || (condition == JsonIgnoreCondition.WhenWritingNull && hasNull);
        omitted = isOmitted && !hasNull ? RuntimeHelpers.GetUninitializedObject(member.PropertyType) : null;
        return isOmitted;
    }

    // Application code can throw any exception for an empty object. In that case, all values are serialized.
    private static object? CreateEmpty(JsonTypeInfo contract)
    {
        try
        {
            return contract.CreateObject?.Invoke() ?? JsonSerializer.Deserialize("{}"u8, contract);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            return null;
        }
    }

    private static bool StartsWith(object? empty, Func<object, object?> read, object? value)
    {
        try
        {
            return empty is not null && Equals(read(empty), value);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            return false;
        }
    }
}
