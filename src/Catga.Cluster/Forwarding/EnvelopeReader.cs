using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Cluster.Forwarding;

/// <summary>Reads what <see cref="ForwardingJson"/> writes, without parsing each payload into a document.</summary>
internal static class EnvelopeReader
{
    private const int MaxNameLength = 32;

    /// <summary>Accepts any payload, because only the application's options decide what is valid in it.</summary>
    public static JsonReaderOptions AnyPayload { get; } = new()
    {
        MaxDepth = int.MaxValue,
        CommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
    };

    private static ForwardingJson Json => ForwardingJson.Default;

    /// <summary>Reads the body of a request, or throws a <see cref="JsonException"/>.</summary>
    public static ForwardedCommand[] ReadCommands(ReadOnlySpan<byte> json)
    {
        try
        {
            List<ForwardedCommand> commands = [];
            Utf8JsonReader reader = new(json, AnyPayload);
            Require(reader.Read() && reader.TokenType == JsonTokenType.StartArray);
            while (reader.Read() && reader.TokenType == JsonTokenType.StartObject)
                commands.Add(ReadCommand(ref reader, json));
            Require(reader.TokenType == JsonTokenType.EndArray && !reader.Read());
            return [.. commands];
        }
        catch (Exception failure) when (failure is InvalidOperationException or FormatException)
        {
            throw new JsonException(failure.Message, failure);
        }
    }

    public static ForwardedCommandResponse ReadResponse(ReadOnlySpan<byte> json)
    {
        ForwardedCommandResponse response = new();
        ForwardedOutcome? outcome = null;
        Utf8JsonReader reader = new(json, AnyPayload);
        Span<char> name = stackalloc char[MaxNameLength];
        Require(reader.Read() && reader.TokenType == JsonTokenType.StartObject);
        while (TryReadName(ref reader, name, out int length))
        {
            switch (name[..length])
            {
                case "index": response.Index = reader.GetInt32(); break;
                case "outcome": outcome = Enum.Parse<ForwardedOutcome>(reader.GetString()!, ignoreCase: true); break;
                case "value": response.Value = ReadRaw(ref reader, json).ToArray(); break;
                case "error": response.Error = Read(ref reader, json, Json.CatgaError); break;
                case "exception": response.Exception = reader.GetString(); break;
                case "mayRetry": response.MayRetry = reader.GetBoolean(); break;
                case "isFinal": response.IsFinal = reader.GetBoolean(); break;
                case "node": response.Node = reader.GetString(); break;
                case "leader": response.Leader = reader.GetString(); break;
                case "term": response.Term = reader.GetInt64(); break;
                default: reader.Skip(); break;
            }
        }

        Require(outcome is not null);
        response.Outcome = outcome.GetValueOrDefault();
        return response;
    }

    private static ForwardedCommand ReadCommand(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        ForwardedCommand command = new();
        bool hasId = false;
        bool hasTimeout = false;
        Span<char> name = stackalloc char[MaxNameLength];
        while (TryReadName(ref reader, name, out int length))
        {
            switch (name[..length])
            {
                case "commandId": (command.CommandId, hasId) = (reader.GetGuid(), true); break;
                case "sendId": command.SendId = reader.GetGuid(); break;
                case "hasNoMessageId": command.HasNoMessageId = reader.GetBoolean(); break;
                case "message": command.Message = reader.GetString()!; break;
                case "body": command.Body = ReadRaw(ref reader, json).ToArray(); break;
                case "notes": command.Notes = reader.GetString(); break;
                case "isForThisNode": command.IsForThisNode = reader.GetBoolean(); break;
                case "recipient": command.Recipient = reader.GetString(); break;
                case "owner": command.Owner = reader.GetString(); break;
                case "isDelivery": command.IsDelivery = reader.GetBoolean(); break;
                case "timeout": (command.Timeout, hasTimeout) = (ReadTime(reader.ValueSpan), true); break;
                case "hasNoDeadline": command.HasNoDeadline = reader.GetBoolean(); break;
                case "rethrows": command.Rethrows = reader.GetBoolean(); break;
                case "age": command.Age = ReadTime(reader.ValueSpan); break;
                case "begunTerm": command.BegunTerm = reader.GetInt64(); break;
                case "recordedSince": command.RecordedSince = reader.GetInt64(); break;
                case "caller": command.Caller = reader.GetString(); break;
                case "origin": command.Origin = reader.GetString(); break;
                case "user": command.User = Read(ref reader, json, Json.ForwardedUser); break;
                case "userHash": command.UserHash = reader.GetUInt64(); break;
                case "traceParent": command.TraceParent = reader.GetString(); break;
                case "traceState": command.TraceState = reader.GetString(); break;
                case "headers": command.Headers = Read(ref reader, json, Json.IReadOnlyDictionaryStringString); break;
                case "delivery": command.Delivery = Read(ref reader, json, Json.ForwardedDelivery); break;
                case "sendingRun": command.SendingRun = reader.GetString(); break;
                case "fence": command.Fence = Read(ref reader, json, Json.KeyFence); break;
                default: reader.Skip(); break;
            }
        }

        Require(hasId && hasTimeout && command is { Message.Length: > 0, Body.Length: > 0 });
        return command;
    }

    // Moves to the next value. The name is empty for a member to skip: an unknown long one, or a null besides the body.
    private static bool TryReadName(ref Utf8JsonReader reader, scoped Span<char> name, out int length)
    {
        length = 0;
        if (!reader.Read() || reader.TokenType != JsonTokenType.PropertyName)
            return false;

        length = reader.ValueSpan.Length <= name.Length ? reader.CopyString(name) : 0;
        if (reader.Read() && reader.TokenType == JsonTokenType.Null && name[..length] is not "body")
            length = 0;
        return true;
    }

    private static ReadOnlySpan<byte> ReadRaw(scoped ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        int start = (int)reader.TokenStartIndex;
        reader.Skip();
        return json[start..(int)reader.BytesConsumed];
    }

    private static T? Read<T>(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, JsonTypeInfo<T> type) =>
        JsonSerializer.Deserialize(ReadRaw(ref reader, json), type);

    private static TimeSpan ReadTime(ReadOnlySpan<byte> text)
    {
        Require(Utf8Parser.TryParse(text, out TimeSpan time, out int length, 'c') && length == text.Length);
        return time;
    }

    private static void Require(bool condition)
    {
        if (!condition)
            throw new JsonException("The message of another node has an unknown format.");
    }
}
