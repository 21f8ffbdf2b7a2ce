using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging.Foreign;

/// <summary>The deserializable members of a type, and which of them a sender must provide.</summary>
internal sealed class DeserializableMembers
{
    private readonly Dictionary<string, JsonPropertyInfo> _byName;
    private readonly Dictionary<string, JsonPropertyInfo?> _byLetters = new(StringComparer.OrdinalIgnoreCase);

    internal DeserializableMembers(JsonTypeInfo contract)
    {
        _byName = new(
            contract.Options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);
        JsonPropertyInfo[] members = [.. contract.Properties.Where(member =>
            !member.IsExtensionData && (member.Set is not null || member.AssociatedParameter is not null))];
        foreach (JsonPropertyInfo member in members)
        {
            _byName[member.Name] = member;
            if (!_byLetters.TryAdd(LettersOf(member.Name), member))
                _byLetters[LettersOf(member.Name)] = null;
        }

        object? sample = CreateSample(contract);
        Needed = Array.FindAll(members, member => IsNeeded(contract, member, sample));
        HasExtensionData = contract.Properties.Any(member => member.IsExtensionData);
        TakesAnything = members.Length == 0 || HasExtensionData;
    }

    /// <summary>The members that cannot be null, and for which the type has no default value.</summary>
    internal JsonPropertyInfo[] Needed { get; }

    /// <summary>Whether content is acceptable even if it has none of the members.</summary>
    internal bool TakesAnything { get; }

    internal bool HasExtensionData { get; }

    internal static bool CanBeNull(JsonPropertyInfo member) =>
        member.AssociatedParameter?.IsNullable ?? member.IsSetNullable;

    internal bool Has(string name) => (Find(name) ?? FindSimilar(name)) is not null;

    /// <summary>Finds the member that the serializer maps this name to.</summary>
    internal JsonPropertyInfo? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Finds the only member that is meant by a name such as <c>order_id</c> or <c>order-id</c>.</summary>
    internal JsonPropertyInfo? FindSimilar(string name) => _byLetters.GetValueOrDefault(LettersOf(name));

    private static string LettersOf(string name) =>
        name.Length == 0 ? name : name[0] + string.Concat(name.Skip(1).Where(letter => letter is not ('_' or '-')));

    private static object? CreateSample(JsonTypeInfo contract)
    {
        try
        {
            return contract.CreateObject?.Invoke();
        }
        catch (Exception)
        {
            // The constructor belongs to the application. The serializer reports its failure for each message.
            return null;
        }
    }

    private static bool IsNeeded(JsonTypeInfo contract, JsonPropertyInfo member, object? sample)
    {
        // The envelope has the id. A sender with the same type can leave default values out.
        if (member.Get is null || CanBeNull(member) || member.ShouldSerialize is not null
            || contract.Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault
            || (contract.Type.IsAssignableTo(typeof(IIdentified))
                && member.AttributeProvider is PropertyInfo { Name: nameof(IIdentified.MessageId) }))
        {
            return false;
        }

        return member.AssociatedParameter is { } parameter
            ? parameter is { HasDefaultValue: false, IsMemberInitializer: false }
            : sample is not null && HasNoValue(member, sample);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2072", Justification = "A value type needs no constructor.")]
    private static bool HasNoValue(JsonPropertyInfo member, object sample)
    {
        try
        {
            return member.Get!(sample) is not { } value
                || (value is ValueType && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType())));
        }
        catch (Exception)
        {
            // An application's getter can throw if it is read before its setter was called.
            return true;
        }
    }
}
