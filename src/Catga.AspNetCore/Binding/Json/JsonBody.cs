using System.Buffers;
using System.Text.Json;

namespace Catga.AspNetCore.Binding;

/// <summary>A JSON body, and the positions of the values that the endpoint binds.</summary>
/// <remarks>A <see cref="JsonDocument"/> needs twelve bytes per token, which can be six times the body size.</remarks>
internal sealed class JsonBody
{
    private readonly Dictionary<string, ReadOnlyMemory<byte>> _knownMembers;
    private readonly List<string> _unknown = [];

    private JsonBody(ReadOnlyMemory<byte> text, JsonContract json)
    {
        Text = text;
        _knownMembers = new(json.Names);
    }

    internal ReadOnlyMemory<byte> Text { get; }

    internal JsonTokenType FirstToken { get; private set; }

    /// <summary>The names of the members of the object: all known ones, and the first of the others.</summary>
    internal IEnumerable<string> Names => _knownMembers.Keys.Concat(_unknown);

    /// <summary>Checks the syntax of a body, and finds its members.</summary>
    /// <param name="text">The body in UTF-8.</param>
    /// <param name="known">The names whose values are needed.</param>
    /// <param name="json">The settings of the application.</param>
    /// <exception cref="BadHttpRequestException">The body is not JSON.</exception>
    internal static JsonBody Parse(ReadOnlyMemory<byte> text, IReadOnlySet<string> known, JsonContract json)
    {
        JsonBody body = new(text, json);
        try
        {
            body.Read(known, json);
            return body;
        }
        catch (JsonException failure)
        {
            throw BindingErrorFactory.Of(BindingErrorFactory.NotJson(failure));
        }
    }

    internal bool TryGet(string name, out ReadOnlyMemory<byte> value) => _knownMembers.TryGetValue(name, out value);

    /// <summary>Creates an object with the members that the endpoint does not know; null if there is none.</summary>
    /// <param name="own">The name of the member that takes the object, which is not special in the body.</param>
    /// <param name="json">The settings of the application.</param>
    internal ReadOnlyMemory<byte>? FindRest(string own, JsonContract json)
    {
        if (_unknown.Count == 0)
            return null;

        ArrayBufferWriter<byte> rest = new();
        Utf8JsonReader reader = new(Text.Span, json.Reader);
        reader.Read();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            int start = (int)reader.TokenStartIndex;
            string name = NameAt(ref reader);
            reader.Skip();
            if (_knownMembers.ContainsKey(name) && !json.Names.Equals(name, own))
                continue;
            rest.Write(rest.WrittenCount == 0 ? "{"u8 : ","u8);
            rest.Write(Text.Span[start..(int)reader.BytesConsumed]);
        }

        rest.Write("}"u8);
        return rest.WrittenMemory;
    }

    private void Read(IReadOnlySet<string> known, JsonContract json)
    {
        Utf8JsonReader reader = new(Text.Span, json.Reader);
        reader.Read();
        FirstToken = reader.TokenType;
        if (FirstToken != JsonTokenType.StartObject)
            reader.Skip();
        while (FirstToken == JsonTokenType.StartObject && reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            string name = NameAt(ref reader);
            reader.Read();
            int start = (int)reader.TokenStartIndex;
            reader.Skip();
            if (known.Contains(name))
                Add(name, Text[start..(int)reader.BytesConsumed], json);
            else if (_unknown.Count <= BindingErrorFactory.MaxErrors)
                _unknown.Add(name);
        }

        // This rejects any content after the value.
        reader.Read();
    }

    // As everywhere in System.Text.Json, the last one counts if a name may be given twice.
    private void Add(string name, ReadOnlyMemory<byte> value, JsonContract json)
    {
        if (!json.Options.AllowDuplicateProperties && _knownMembers.ContainsKey(name))
            throw BindingErrorFactory.Of(BindingErrorFactory.Of([(name, BindingErrorFactory.Repeated(name))]));
        _knownMembers[name] = value;
    }

    internal static string NameAt(ref Utf8JsonReader reader)
    {
        try
        {
            return reader.GetString()!;
        }
        catch (InvalidOperationException)
        {
            throw BindingErrorFactory.Of(CatgaError.Invalid(
                $"The request body is not valid JSON: the name at byte {reader.TokenStartIndex + 1} is not valid "
                + "UTF-8."));
        }
    }
}
