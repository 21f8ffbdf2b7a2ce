using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Inbox;
using Catga.Raft.Hosting.Format;

namespace Catga.Store.Inboxes;

/// <summary>
/// Serializes replies. The first byte is 1 for a success, which the value follows, and 0 for an error, which follows as
/// JSON.
/// </summary>
internal static class ReplyFormat
{
    /// <summary>Serializes the message and its caller, which identify a reply.</summary>
    internal static byte[] KeyOf(InboxKey key)
    {
        ByteWriter writer = new();
        writer.Id(key.MessageId);
        writer.Text(key.MessageName);
        writer.OptionalText(key.Caller);
        return writer.ToArray();
    }

    internal static byte[] Write<TResponse>(InboxKey key, CatgaResult<TResponse> reply, IStoreSerializer serializer) =>
        !reply.TryGetValue(out TResponse? value, out CatgaError? error)
            ? [0, .. JsonSerializer.SerializeToUtf8Bytes(error, ErrorJson.Default.CatgaError), .. key.Suffix]
        : serializer is JsonStoreSerializer json
            ? [1, .. json.Values.WriteResponse(value, typeof(TResponse)), .. key.Suffix]
        : [1, .. serializer.Serialize(value)];

    internal static CatgaResult<TResponse> Read<TResponse>(ReadOnlySpan<byte> reply, IStoreSerializer serializer) =>
        reply[0] != 1 ? JsonSerializer.Deserialize(reply[1..], ErrorJson.Default.CatgaError)!
        : serializer is JsonStoreSerializer json ? json.Values.ReadReply<TResponse>(reply[1..])
        : CatgaResult<TResponse>.Success(serializer.Deserialize<TResponse>(reply[1..]));

    /// <summary>Returns an error unless a recorded digest belongs to a message.</summary>
    internal static CatgaError? CheckDigest(
        InboxKey key, ReadOnlySpan<byte> digest, ReadOnlySpan<byte> reply, IStoreSerializer serializer) =>
        key.CheckDigest(ReplySuffix.Toggle(digest, reply), (serializer as JsonStoreSerializer)?.Values);
}

/// <summary>Errors as JSON. The serializer of the application may not know their type.</summary>
[JsonSerializable(typeof(CatgaError))]
internal sealed partial class ErrorJson : JsonSerializerContext;
