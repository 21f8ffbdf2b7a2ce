using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging;

/// <summary>Finds the constructor with which the serializer creates an object.</summary>
internal static class JsonConstructorResolver
{
    /// <summary>
    /// Lets the serializer use a private constructor without parameters, if it cannot use a public one. Entities often
    /// have such a constructor.
    /// </summary>
    /// <param name="contract">The contract of the type.</param>
    /// <param name="usesParameters">Whether members are passed to the constructor.</param>
    /// <returns>Why the type cannot be created; null when it can.</returns>
    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "Without the constructor, values are refused.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "Without the constructor, values are refused.")]
    internal static string? Complete(JsonTypeInfo contract, out bool usesParameters)
    {
        usesParameters = contract.CreateObject is null;
        if (!usesParameters || contract.Type.IsInterface || contract.Type.IsAbstract)
            return null;

        var constructor = contract.ConstructorAttributeProvider as ConstructorInfo;
        string? unknown = constructor?.GetParameters()
            .FirstOrDefault(parameter => !contract.Properties.Any(member => IsSetBy(member, parameter)))?.Name;

        // A JSON context creates a struct without a constructor, and passes its init-only members as parameters.
        bool hasParameters = contract.Properties.Any(member => member.AssociatedParameter is not null);
        if (constructor is null ? hasParameters : unknown is null)
            return null;

        if (contract.Type.GetConstructor(BindingFlags.NonPublic | BindingFlags.Instance, []) is { } empty)
        {
            contract.CreateObject =
                () => empty.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, [], culture: null);
            usesParameters = false;
            return null;
        }

        return unknown is null
            ? $"{contract.Type} can be serialized to JSON, but not deserialized: it has no public constructor, or more "
                + "than one. Add [JsonConstructor] to the constructor to use."
            : $"{contract.Type} can be serialized to JSON, but not deserialized: no public member matches the name and "
                + $"type of the constructor parameter '{unknown}'.";
    }

    private static bool IsParameter(JsonPropertyInfo member) =>
        member.AssociatedParameter is { IsMemberInitializer: false };

    private static bool IsSetBy(JsonPropertyInfo member, ParameterInfo parameter) =>
        IsParameter(member) && member.AssociatedParameter!.Position == parameter.Position;
}
