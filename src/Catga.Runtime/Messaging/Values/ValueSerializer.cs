using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging.Values;

/// <summary>Reads the JSON that any release of the application has written, either whole or not at all.</summary>
/// <remarks>
/// Notes travel beside a message, in a header, because replicas compare the JSON of messages. Values that have no
/// headers carry their notes inside.
/// </remarks>
internal sealed class ValueSerializer(MessageSerializerOptions options) : Inbox.IEarlierDigests
{
    // The notes of a message travel in a header.
    private const int MaxNotesLength = 32 * 1024;

    private readonly ConcurrentDictionary<JsonTypeInfo, JsonShape?> _shapes = new();
    private readonly WrittenValues _written = new();

    private static ReadOnlySpan<byte> UnitJson => "{}"u8;

    /// <summary>Whether any message of a type can need notes.</summary>
    internal bool NeedsNotes(JsonTypeInfo contract) => FindAnnotated(contract, ValueRole.Message) is not null;

    /// <summary>Returns the notes for the JSON of a message; null if it needs none.</summary>
    /// <exception cref="InvalidOperationException">The notes are too long.</exception>
    internal string? Annotate(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        if (FindAnnotated(contract, ValueRole.Message) is not { } shape)
            return null;

        string? entries = new JsonScan(json, shape, ValueRole.Message).Notes;
        return entries?.Length > MaxNotesLength
            ? throw new InvalidOperationException(
                $"{contract.Type.Name} has so many different enum values that their names exceed "
                + $"{MaxNotesLength / 1024} KB. Put a JsonStringEnumConverter on the enum, or split the message.")
            : ValueNotes.Sign(entries, json);
    }

    /// <summary>Adds notes to the JSON of a value that has no headers.</summary>
    internal byte[] Embed(byte[] json, JsonTypeInfo contract, ValueRole role) =>
        FindAnnotated(contract, role) is { } shape && new JsonScan(json, shape, role) is { Notes: { } entries } scan
            ? ValueNotes.Embed(json, ValueNotes.Sign(entries, json)!, scan.FirstObjectEnd)
            : json;

    /// <summary>Serializes a response. It keeps internal members, because a refusal would come too late.</summary>
    internal byte[] WriteResponse(object? response, Type type)
    {
        if (type == typeof(Unit))
            return UnitJson.ToArray();
        JsonTypeInfo contract = ResponseContractOf(type);
        return Embed(JsonSerializer.SerializeToUtf8Bytes(response, contract), contract, ValueRole.Response);
    }

    /// <summary>Deserializes a response.</summary>
    /// <exception cref="JsonException">The JSON cannot be read whole.</exception>
    internal object? ReadResponse(ReadOnlySpan<byte> json, Type type) =>
        type == typeof(Unit) && json.SequenceEqual(UnitJson)
            ? Unit.Value
            : Read(json, notes: null, ResponseContractOf(type), ValueRole.Response);

    /// <summary>Reads the response of a command that has succeeded, or returns an error that says so.</summary>
    internal CatgaResult<TResponse> ReadReply<TResponse>(ReadOnlySpan<byte> json)
    {
        try
        {
            return CatgaResult<TResponse>.Success(
                (TResponse)ReadResponse(json.TrimEnd(Inbox.ReplySuffix.Digits), typeof(TResponse))!);
        }
        catch (UnreadableValueException failure)
        {
            return Cluster.ClusterErrors.UnreadableReply(failure.Message);
        }
    }

    /// <summary>Returns the contract of a response, which includes its internal members.</summary>
    /// <exception cref="InvalidOperationException">The JSON options do not contain the type.</exception>
    internal JsonTypeInfo ResponseContractOf(Type type) =>
        options.ResponseJson.TryGetTypeInfo(type, out JsonTypeInfo? contract)
            ? contract
            : throw new InvalidOperationException(
                $"The JSON options do not contain {type}. Add it to a JsonSerializerContext, and insert that "
                + "context into MessageSerializerOptions.Json.TypeInfoResolverChain.");

    /// <summary>Deserializes a value. Without <paramref name="notes"/>, it looks for them in the JSON.</summary>
    /// <exception cref="UnreadableValueException">The type cannot read the value whole.</exception>
    /// <exception cref="JsonException">The JSON is malformed.</exception>
    internal object? Read(ReadOnlySpan<byte> json, string? notes, JsonTypeInfo contract, ValueRole role)
    {
        JsonShape? shape = JsonShape.Of(contract, _shapes);
        string? entries = shape is null ? null : ValueNotes.Verify(notes, json) ?? ValueNotes.Extract(ref json);
        try
        {
            if (shape is null || IsUnchanged(json, entries, shape, role))
                return JsonSerializer.Deserialize(json, contract);
        }
        catch (JsonException failure) when (shape is null)
        {
            throw Explain(failure, contract.Type, shape);
        }
        catch (JsonException)
        {
            // A conversion may repair a member whose type has changed.
        }

        JsonNode? fitted = Fit(json, entries, shape!, role);
        try
        {
            return fitted.Deserialize(contract);
        }
        catch (JsonException failure)
        {
            throw Explain(failure, contract.Type, shape);
        }
    }

    /// <summary>Returns the JSON of a message in the form that this release reads whole.</summary>
    /// <exception cref="JsonException">There is no such form.</exception>
    internal byte[] Adapt(ReadOnlySpan<byte> json, string? notes, JsonTypeInfo contract)
    {
        string? entries = ValueNotes.Verify(notes, json);
        return JsonShape.Of(contract, _shapes) is not { } shape
            || (options.Conversions.Count == 0 && IsUnchanged(json, entries, shape, ValueRole.Message))
                ? json.ToArray()
                : Encoding.UTF8.GetBytes(Fit(json, entries, shape, ValueRole.Message)?.ToJsonString() ?? "null");
    }

    /// <summary>Adds the members of a stored value that the type lacks to the value that replaces it.</summary>
    /// <returns>Null if there are none, or if the stored value has another type.</returns>
    internal byte[]? KeepUnknownMembers(ReadOnlySpan<byte> stored, ReadOnlySpan<byte> written, JsonTypeInfo contract)
    {
        if (JsonShape.Of(contract, _shapes) is not { } shape || _written.Replace(shape, stored, written))
            return null;
        try
        {
            string? entries = ValueNotes.Extract(ref stored);
            if (!new JsonScan(stored, shape, ValueRole.Stored).HasUnknownMember)
                return null;

            _ = ValueNotes.Extract(ref written);
            JsonNode? merged = Parse(written, shape);
            UnknownMemberCopier.Copy(Fit(stored, entries, shape, ValueRole.Stored, keepsUnknown: true), merged, shape);
            return Embed(Encoding.UTF8.GetBytes(merged?.ToJsonString() ?? "null"), contract, ValueRole.Stored);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[]? FindEarlierDigest(ReadOnlySpan<byte> start, Type type, ReadOnlySpan<byte> json)
    {
        try
        {
            return options.Json.TryGetTypeInfo(type, out JsonTypeInfo? contract)
                && JsonShape.Of(contract, _shapes) is { } shape ? EarlierDigests.Find(start, json, shape) : null;
        }
        catch (JsonException)
        {
            return null; // Another service can send content that only the tolerant reader accepts.
        }
    }

    private JsonShape? FindAnnotated(JsonTypeInfo contract, ValueRole role) =>
        JsonShape.Of(contract, _shapes) is { } shape && shape.HasNotes(role) ? shape : null;

    private static bool IsUnchanged(ReadOnlySpan<byte> json, string? entries, JsonShape shape, ValueRole role) =>
        new JsonScan(json, shape, role) is { HasUnknownMember: false, HasOtherDifference: false } scan
        && (entries is null || entries == scan.Notes);

    private JsonNode? Fit(
        ReadOnlySpan<byte> json, string? entries, JsonShape shape, ValueRole role, bool keepsUnknown = false) =>
        new ValueFitter(role, entries, options.Conversions) { KeepsUnknown = keepsUnknown }
            .Fit(Parse(json, shape), shape);

    private static JsonNode? Parse(ReadOnlySpan<byte> json, JsonShape shape) => JsonNode.Parse(json, null, new()
    {
        MaxDepth = shape.Contract.Options.MaxDepth,
        CommentHandling = shape.Contract.Options.ReadCommentHandling,
        AllowTrailingCommas = shape.Contract.Options.AllowTrailingCommas,
        AllowDuplicateProperties = false,
    });

    // The serializer's path and message can contain the keys of a dictionary, so only known members are named.
    private static UnreadableValueException Explain(JsonException failure, Type type, JsonShape? shape)
    {
        string? member = null;
        foreach (string segment in (failure.Path ?? "")
            .Split(['.', '[', ']', '\''], StringSplitOptions.RemoveEmptyEntries).Skip(1))
        {
            if (shape?.Contract.Kind is JsonTypeInfoKind.Dictionary or JsonTypeInfoKind.Enumerable)
                shape = shape.Items;
            else if (shape?.IndexOf(segment) is >= 0 and int index)
                (type, member, shape) = (shape.Contract.Type, shape.Members[index].Name, shape.Members[index].Content);
        }

        return new(type, member is null
            ? "The value has another type or format."
            : $"'{member}' has another type or format.");
    }
}
