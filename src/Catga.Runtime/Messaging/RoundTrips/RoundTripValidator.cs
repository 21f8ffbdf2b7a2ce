using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.ResultTypes;

namespace Catga.Messaging;

/// <summary>Rejects values that would not survive a JSON round trip. It runs before serialization.</summary>
/// <remarks>The serializer adds the member's path to the message of a <see cref="NotSupportedException"/>.</remarks>
internal sealed class RoundTripValidator
{
    // A larger value may be about to be refused for its size, which must cost little memory.
    private const int MaxTriedBytes = 16 * 1024;

    private readonly JsonTypeInfo _contract;
    private readonly RoundTripAnalysis _state;
    private readonly Lazy<JsonSerializerOptions> _copyOptions;

    // Caches the last accepted type, because most members always have values of the same type.
    private Type? _lastAcceptedType;
    private bool _isReadable;

    // An initializer such as "= Price * 100" changes a constructor's argument, and no metadata shows it. So values are
    // compared with a copy until each of these members has kept a value other than its zero.
    private (JsonPropertyInfo Member, object? Zero)[] _untriedArguments;

    private RoundTripValidator(JsonTypeInfo contract, RoundTripAnalysis state, Lazy<JsonSerializerOptions> copying)
    {
        _contract = contract;
        _state = state;
        _copyOptions = copying;
        _untriedArguments =
        [
            .. from member in contract.Properties
               where member is { Get: not null, AssociatedParameter.IsMemberInitializer: false }
               where !BackingFieldAccessor.IsOfTheFramework(contract.Type)
               select (member, ResultTypeJsonContracts.DefaultOf(member.PropertyType)),
        ];
    }

    private bool IsCollection => _contract.Kind != JsonTypeInfoKind.Object;

    /// <summary>Adds the check to the contract of a type, if the type needs one.</summary>
    internal static void AddTo(JsonTypeInfo contract, RoundTripAnalysis state, Lazy<JsonSerializerOptions> copying)
    {
        bool isFixed = contract.Kind == JsonTypeInfoKind.Object
            ? contract.Type.IsSealed || contract.PolymorphismOptions is not null
            : contract.Type.IsArray;
        RoundTripValidator check = new(contract, state, copying);
        if (isFixed && state is { Refusal: null, IsCertain: true, RunsOwnCode: false } && check._untriedArguments is [])
            return;

        Action<object>? first = contract.OnSerializing;
        contract.OnSerializing = first + check.Check;
    }

    /// <summary>Returns why values of a type are rejected under a declared contract; null if they are not.</summary>
    internal static string? FindRefusal(JsonTypeInfo contract, Type type) => contract.OnSerializing
        ?.GetInvocationList().Select(each => each.Target).OfType<RoundTripValidator>().FirstOrDefault()?.Explain(type);

    private void Check(object value)
    {
        Type type = value.GetType();
        if (type != _lastAcceptedType)
        {
            if (Explain(type) is { } refusal)
                throw new NotSupportedException(refusal);
            _lastAcceptedType = type;
        }

        if (!_state.IsCertain || _state.RunsOwnCode)
            CompareWithCopy(value);
        else if (_untriedArguments.Length > 0)
            TryArguments(value);
    }

    private void TryArguments(object value)
    {
        (JsonPropertyInfo, object?)[] untried =
            Array.FindAll(_untriedArguments, each => Equals(each.Member.Get!(value), each.Zero));
        if (untried.Length < _untriedArguments.Length
            && SizeLimitedJsonWriter.Write(value, _copyOptions.Value.GetTypeInfo(_contract.Type), MaxTriedBytes)
                is not null)
        {
            CompareWithCopy(value);
            _untriedArguments = untried;
        }
    }

    private string? Explain(Type type)
    {
        if (_state.Refusal is not null)
            return _state.Refusal;

        // Entity Framework Core and mocking libraries derive classes at run time. These count as their base class.
        while (type is { Assembly.IsDynamic: true, BaseType: { } real })
            type = real;
        if (type == _contract.Type || _contract.PolymorphismOptions is not null)
            return IsCollection ? ExplainReading() : null;
        return IsCollection
            ? RoundTripAnalysis.OfCollection(type).Refusal ?? ExplainReading()
            : $"A value of type {type} is declared as {_contract.Type}, so the JSON would contain only the members of "
                + $"{_contract.Type}. Declare it as {type}, or add [JsonDerivedType] to {_contract.Type}.";
    }

    private string? ExplainReading()
    {
        if (_isReadable)
            return null;

        try
        {
            string empty = _contract.Kind == JsonTypeInfoKind.Dictionary ? "{}" : "[]";
            _ = JsonSerializer.Deserialize(empty, _copyOptions.Value.GetTypeInfo(_contract.Type));
            _isReadable = true;
            return null;
        }
        catch (NotSupportedException failure)
        {
            return $"{_contract.Type} can be serialized to JSON, but not deserialized. {failure.Message}";
        }
    }

    // The comparison misses a member that ShouldSerialize omits, and a value that depends on the receiver's clock,
    // culture or settings.
    private void CompareWithCopy(object value)
    {
        JsonTypeInfo contract = _copyOptions.Value.GetTypeInfo(_contract.Type);
        JsonElement sent = JsonSerializer.SerializeToElement(value, contract);
        if (Copy(sent, contract) is not { } arrived || JsonElement.DeepEquals(sent, arrived))
            return;

        // Ignore members that change between two serializations, such as an age. They have no stored value to lose.
        JsonElement later = JsonSerializer.SerializeToElement(value, contract);
        if (FindDifference(sent, arrived, later) is { } member)
        {
            throw new NotSupportedException(
                $"{_contract.Type} can be serialized to JSON, but {member} does not round-trip. Give it a setter or a "
                + "constructor parameter that keeps the value unchanged, or add a JsonConverter.");
        }
    }

    private JsonElement? Copy(JsonElement sent, JsonTypeInfo contract)
    {
        try
        {
            return JsonSerializer.SerializeToElement(sent.Deserialize(contract), contract);
        }
        catch (Exception failure) when (_state.IsCertain && failure is not OperationCanceledException)
        {
            // No value is changed silently: a reader of this type fails too, and other services have their own types.
            return null;
        }
        catch (Exception failure) when (failure is JsonException or ArgumentException or InvalidOperationException)
        {
            throw new NotSupportedException(
                $"{contract.Type} can be serialized to JSON, but not deserialized. {failure.Message}", failure);
        }
    }

    private string? FindDifference(JsonElement sent, JsonElement arrived, JsonElement later)
    {
        if (sent.ValueKind != JsonValueKind.Object || arrived.ValueKind != JsonValueKind.Object)
            return JsonElement.DeepEquals(sent, later) ? "its content" : null;

        // A member that was left out for its default value can come back with another one.
        string? name = sent.EnumerateObject().Concat(arrived.EnumerateObject()).Select(member => member.Name)
            .FirstOrDefault(each => !IsSame(each, sent, arrived) && IsSame(each, sent, later) && IsCompared(each));
        return name is null ? null : $"the member '{name}'";
    }

    private static bool IsSame(string name, JsonElement one, JsonElement other) =>
        one.TryGetProperty(name, out JsonElement first)
            ? other.TryGetProperty(name, out JsonElement second) && JsonElement.DeepEquals(first, second)
            : !other.TryGetProperty(name, out _);

    // If all fields are known, a computed member can only differ because of a member that the application leaves out.
    private bool IsCompared(string name) => !_state.IsCertain || !_contract.Properties.Any(member =>
        string.Equals(member.Name, name, StringComparison.Ordinal) && !RoundTripAnalysis.CanBeRead(member));
}
