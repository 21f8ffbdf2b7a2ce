using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging.Foreign;

namespace Catga.Cluster.Forwarding.Values;

/// <summary>What the JSON of a type contains in the release of this node.</summary>
internal sealed class ExpectedJsonShape
{
    private readonly JsonTypeInfo _contract;
    private readonly ConcurrentDictionary<JsonTypeInfo, ExpectedJsonShape> _shapes;
    private readonly JsonPropertyInfo[] _members;
    private readonly byte[][] _names;

    // These are resolved lazily, because a type can contain itself.
    private readonly Lazy<ExpectedJsonShape?>[] _contents;
    private readonly Lazy<ExpectedJsonShape?> _items;
    private readonly Lazy<JsonPropertyInfo[]> _neededMembers;

    private ExpectedJsonShape(JsonTypeInfo contract, ConcurrentDictionary<JsonTypeInfo, ExpectedJsonShape> known)
    {
        (_contract, _shapes) = (contract, known);
        _members = [.. contract.Properties.Where(member => !member.IsExtensionData)];
        _names = [.. _members.Select(member => Encoding.UTF8.GetBytes(member.Name))];
        _contents = [.. _members.Select(member => new Lazy<ExpectedJsonShape?>(
            () => member.CustomConverter is null ? Find(member.PropertyType) : null))];
        _items = new(() => contract.ElementType is { } item ? Find(item) : null);
        _neededMembers = new(() => new DeserializableMembers(contract).Needed);
        TakesAnyMember = _members.Length < contract.Properties.Count;
    }

    public JsonTypeInfoKind Kind => _contract.Kind;

    public int Count => _members.Length;

    public bool TakesAnyMember { get; }

    /// <summary>The content of the items of a collection; null if they have no members that are known.</summary>
    public ExpectedJsonShape? Items => _items.Value;

    /// <summary>The name of the type discriminator property; null if there are no derived types.</summary>
    public string? Discriminator => _contract.PolymorphismOptions?.TypeDiscriminatorPropertyName;

    public static ExpectedJsonShape Of(
        JsonTypeInfo contract, ConcurrentDictionary<JsonTypeInfo, ExpectedJsonShape> known)
    {
        // The contract of a nullable struct does not list the members, so use the underlying type.
        if (Nullable.GetUnderlyingType(contract.Type) is { } type)
            contract = contract.Options.GetTypeInfo(type);
        return known.GetOrAdd(contract, static (each, known) => new(each, known), known);
    }

    public string NameOf(int member) => _members[member].Name;

    public ExpectedJsonShape? ContentOf(int member) => _contents[member].Value;

    /// <summary>Whether a member has no default value, so that the sender must not leave it out.</summary>
    public bool IsNeeded(int member) => _neededMembers.Value.Contains(_members[member]);

    /// <summary>Returns the index of the member at the reader's current property name; -1 if none.</summary>
    /// <param name="reader">The reader.</param>
    /// <param name="likely">The index to try first. Members usually arrive in order.</param>
    public int FindMember(ref Utf8JsonReader reader, int likely)
    {
        for (int step = 0; step < _names.Length; step++)
        {
            int member = (likely + step) % _names.Length;
            if (reader.ValueTextEquals(_names[member]))
                return member;
        }

        string? name = _contract.Options.PropertyNameCaseInsensitive ? reader.GetString() : null;
        return IndexOf(name);
    }

    /// <summary>Finds the type that a discriminator names; null if this release has none.</summary>
    public ExpectedJsonShape? FindDerived(string discriminator) => _contract.PolymorphismOptions!.DerivedTypes
        .Where(derived => FormattableString.Invariant($"{derived.TypeDiscriminator}") == discriminator)
        .Select(derived => Find(derived.DerivedType))
        .FirstOrDefault();

    private int IndexOf(string? name) =>
        Array.FindIndex(_members, member => string.Equals(member.Name, name, StringComparison.OrdinalIgnoreCase));

    private ExpectedJsonShape? Find(Type type) =>
        _contract.Options.TryGetTypeInfo(type, out JsonTypeInfo? contract) && contract.Kind != JsonTypeInfoKind.None
            ? Of(contract, _shapes)
            : null;
}
