using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging.Values;

/// <summary>
/// Compares JSON with a type in one pass, and collects the notes that this release would write for it.
/// </summary>
/// <remarks>It only recognizes the usual case. <see cref="ValueFitter"/> decides what a difference means.</remarks>
internal ref struct JsonScan
{
    private const int MaxMembersOnStack = 128;

    private readonly ReadOnlySpan<byte> _json;
    private readonly ValueRole _role;
    private Utf8JsonReader _reader;
    private HashSet<(string Path, long? Number)>? _notedValues;
    private StringBuilder? _notes;
    private int _objectDepth;

    /// <summary>Scans the whole JSON.</summary>
    /// <exception cref="JsonException">The JSON is malformed.</exception>
    internal JsonScan(
        ReadOnlySpan<byte> json, JsonShape shape, ValueRole role, List<(JsonMember, Range)>? defaults = null)
    {
        JsonSerializerOptions options = shape.Contract.Options;
        _json = json;
        _reader = new(json, new JsonReaderOptions
        {
            MaxDepth = options.MaxDepth,
            CommentHandling = options.ReadCommentHandling,
            AllowTrailingCommas = options.AllowTrailingCommas,
        });
        _role = role;
        MembersAtDefault = defaults;
        _reader.Read();
        Visit(shape, shape.HasNotes(role) ? "" : null);
        Notes = _notes?.ToString();
    }

    /// <summary>The entries of the notes; null if the value needs none.</summary>
    internal string? Notes { get; }

    /// <summary>The position of the closing brace of the first object that has members, or 0.</summary>
    internal int FirstObjectEnd { get; private set; }

    internal bool HasUnknownMember { get; private set; }

    /// <summary>Whether a needed member is missing, or reading would change a number or a local date.</summary>
    internal bool HasOtherDifference { get; private set; }

    /// <summary>Receives each member that has its default value, with its text and the comma before it.</summary>
    private List<(JsonMember, Range)>? MembersAtDefault { get; }

    /// <summary>Whether reading would move a local date, such as <see cref="DateTime.Today"/>, from midnight.</summary>
    /// <remarks>Any other local time is an instant, which stays the same in the reader's time zone.</remarks>
    internal static bool IsOfOtherZone(DateTime read, DateTimeOffset written) =>
        read.Kind == DateTimeKind.Local && written.TimeOfDay == TimeSpan.Zero && read != written.DateTime
        && written.Offset != TimeZoneInfo.Local.GetUtcOffset(written.DateTime);

    // The reader starts on the first token of a value, and ends on its last one. The path is null if nothing is noted.
    private void Visit(JsonShape? shape, string? path)
    {
        switch (_reader.TokenType, shape?.Contract.Kind)
        {
            case (JsonTokenType.StartObject, JsonTypeInfoKind.Object):
                VisitObject(shape!, path);
                break;
            case (JsonTokenType.StartObject, JsonTypeInfoKind.Dictionary) when shape!.Items is { } items:
                VisitItems(items, path is null ? null : path + ValueNotes.AnyKey);
                break;
            case (JsonTokenType.StartObject, _) when shape?.Union is not null:
                VisitCase(shape, path);
                break;
            case (JsonTokenType.StartArray, JsonTypeInfoKind.Enumerable) when shape!.Items is { } items:
                VisitItems(items, path);
                break;
            case (JsonTokenType.Number, JsonTypeInfoKind.None) when shape!.Contract.Type.IsEnum && _objectDepth > 0:
                NoteEnum(shape.Contract.Type, path!);
                break;
            case (JsonTokenType.Number, JsonTypeInfoKind.None) when _role == ValueRole.Message:
                HasOtherDifference |= FloatingPoint.Rounds(shape!.Contract.Type, _reader.ValueSpan);
                break;
            case (JsonTokenType.String, JsonTypeInfoKind.None) when _role == ValueRole.Message:
                HasOtherDifference |=
                    _reader.ValueSpan is not [.., (byte)'Z'] && _reader.TryGetDateTime(out DateTime read)
                    && _reader.TryGetDateTimeOffset(out DateTimeOffset written) && IsOfOtherZone(read, written);
                break;
            default:
                _reader.Skip();
                break;
        }
    }

    private void VisitItems(JsonShape items, string? path)
    {
        while (_reader.Read() && _reader.TokenType is not (JsonTokenType.EndArray or JsonTokenType.EndObject))
        {
            if (_reader.TokenType != JsonTokenType.PropertyName)
                Visit(items, path);
        }
    }

    private void VisitCase(JsonShape union, string? path)
    {
        while (_reader.Read() && _reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = _reader.GetString()!;
            _reader.Read();
            Visit(union.FindEntry(name), path is null ? null : path + ValueNotes.Segment(name));
        }
    }

    private void VisitObject(JsonShape declared, string? path)
    {
        JsonShape shape = declared;
        if (declared.Discriminator is { } name && FindDiscriminator(_reader, name) is { } discriminator)
        {
            shape = declared.FindDerived(discriminator) ?? declared;
            path = path is null ? null : path + ValueNotes.SegmentOfType(discriminator);
        }

        JsonMember[] members = shape.Members;
        Span<bool> seen =
            members.Length <= MaxMembersOnStack ? stackalloc bool[members.Length] : new bool[members.Length];
        _objectDepth++;
        int index = -1;
        for (int start = (int)_reader.BytesConsumed;
            _reader.Read() && _reader.TokenType == JsonTokenType.PropertyName;
            start = (int)_reader.BytesConsumed)
        {
            // Members usually arrive in order.
            index = index + 1 < members.Length && _reader.ValueTextEquals(members[index + 1].Utf8Name)
                ? index + 1
                : shape.IndexOf(_reader.GetString()!);
            if (index >= 0)
            {
                seen[index] = true;
                VisitMember(members[index], path, start);
                continue;
            }

            HasUnknownMember |= !shape.HasExtensionData && !declared.IsMetadata(_reader.GetString()!);
            _reader.Skip();
        }

        if (--_objectDepth == 0 && FirstObjectEnd == 0 && seen.Contains(true))
            FirstObjectEnd = (int)_reader.TokenStartIndex;
        for (index = 0; index < members.Length; index++)
            HasOtherDifference |=
                !seen[index] && (members[index].IsMandatory(_role) || members[index].Substitute is not null);
    }

    private void VisitMember(JsonMember member, string? path, int start)
    {
        _reader.Read();
        int valueStart = (int)_reader.TokenStartIndex;
        Visit(member.Content, path is not null && member.Content?.HasNotes(_role) == true
            ? path + member.Segment
            : null);
        ReadOnlySpan<byte> value = _json[valueStart..(int)_reader.BytesConsumed];
        if (MembersAtDefault is not null && IsAtDefault(member, value))
            MembersAtDefault.Add((member, start..(int)_reader.BytesConsumed));
        if (path is not null && _role == ValueRole.Message && member.NeedsNote
            && IsAtDefault(member, value) != JsonMember.IsZero(value) && IsNew(path + member.Segment, number: null))
        {
            (_notes ??= new()).Append(ValueNotes.OfDefault(path + member.Segment, member.Default));
        }
    }

    private static bool IsAtDefault(JsonMember member, ReadOnlySpan<byte> value) =>
        member.IsComputed
            || (member.Default is { } declared ? value.SequenceEqual(declared) : JsonMember.IsZero(value));

    private void NoteEnum(Type type, string path)
    {
        if (!_reader.TryGetInt64(out long number) || !IsNew(path, number))
            return;

        // A number without a name, such as an ID, means the same in every release.
        if (Enum.ToObject(type, number).ToString() is { } name && ValueFitter.IsName(name))
            (_notes ??= new()).Append(ValueNotes.OfEnum(path, number, name));
    }

    private bool IsNew(string path, long? number) => (_notedValues ??= []).Add((path, number));

    // The reader is a copy, so the caller reads the object from its beginning again.
    private static string? FindDiscriminator(Utf8JsonReader reader, string name)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals(name) && reader.Read())
                return reader.TokenType == JsonTokenType.String
                    ? reader.GetString()
                    : Encoding.UTF8.GetString(reader.ValueSpan);
            reader.Skip();
        }

        return null;
    }
}
