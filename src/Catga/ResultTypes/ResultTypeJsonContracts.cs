using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.ResultTypes;

/// <summary>Lets a result type be recorded and forwarded, although it has either a value or an error.</summary>
/// <remarks>The members keep their names, so each reply that an earlier release has stored can still be read.</remarks>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = NeedsReflection)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = ResultType.IsPreserved)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = ResultType.IsPreserved)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = ResultType.IsPreserved)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = NeedsReflection)]
internal static class ResultTypeJsonContracts
{
    internal const string NeedsReflection = "Only where the program allows reflection.";

    internal static void Complete(JsonTypeInfo contract)
    {
        // A JSON context does not contain the type with which Catga replaces the reasons of a FluentResults result.
        if (ResultType.Of(contract.Type) is not { } kind
            || (kind is FluentResult && !JsonSerializer.IsReflectionEnabledByDefault))
        {
            return;
        }

        foreach (JsonPropertyInfo member in contract.Properties)
        {
            if (member is not { Get: { } get, AttributeProvider: PropertyInfo property })
                continue;

            Func<object, object?> read = kind is FluentResult && property.Name is "Value"
                ? result => FluentResult.IsFailed(result) ? FluentResult.GetValue(result) : get(result)
                : get;
            OmitWhereLacking(member, read, result => kind.LacksValue(result, property));
        }

        if (kind is FluentResult)
            ReplaceReasons(contract);

        // Result types hide their constructors. Reading then sets each member, as it does for an entity.
        if (contract is { CreateObject: null, ConstructorAttributeProvider: null, Type.IsAbstract: false }
            && contract.Properties.All(member => member.AssociatedParameter is null)
            && contract.Type.GetConstructor(BindingFlags.NonPublic | BindingFlags.Instance, []) is null)
        {
            contract.CreateObject = () => RuntimeHelpers.GetUninitializedObject(contract.Type);
        }
    }

    internal static object? DefaultOf(Type type) => type.IsValueType && Nullable.GetUnderlyingType(type) is null
        ? RuntimeHelpers.GetUninitializedObject(type)
        : null;

    // The serializer calls the getter before it asks whether to write the member.
    private static void OmitWhereLacking(JsonPropertyInfo member, Func<object, object?> get, Predicate<object> lacks)
    {
        object? empty = DefaultOf(member.PropertyType);
        Func<object, object?, bool>? isWanted = member.ShouldSerialize;
        member.Get = result => lacks(result) ? empty : get(result);
        member.ShouldSerialize = (result, value) => !lacks(result) && isWanted?.Invoke(result, value) != false;
    }

    private static void ReplaceReasons(JsonTypeInfo contract)
    {
        foreach ((int place, JsonPropertyInfo member) in contract.Properties.Index().ToArray())
        {
            if (member.AttributeProvider is not PropertyInfo { Name: "Reasons" })
                continue;

            JsonPropertyInfo plain = contract.CreateJsonPropertyInfo(typeof(FluentResult.Reason[]), member.Name);
            plain.Get = FluentResult.GetReasons;
            plain.Set = static (result, reasons) => FluentResult.AddReasons(result, (FluentResult.Reason[])reasons!);
            contract.Properties[place] = plain;
        }
    }
}
