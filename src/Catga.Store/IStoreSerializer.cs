using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;
using Catga.Messaging.Values;

namespace Catga.Store;

/// <summary>Serializes the values of the store and the recorded replies.</summary>
/// <remarks>
/// All nodes must use the same format. A new version of the application must be able to read the values that an older
/// version has written.
/// </remarks>
public interface IStoreSerializer
{
    /// <summary>Serializes a value.</summary>
    /// <typeparam name="T">The type that the caller uses for the value.</typeparam>
    /// <param name="value">The value.</param>
    /// <returns>The serialized value.</returns>
    byte[] Serialize<T>(T value);

    /// <summary>Deserializes a value.</summary>
    /// <typeparam name="T">The type that the caller uses for the value.</typeparam>
    /// <param name="bytes">The serialized value.</param>
    /// <returns>The value.</returns>
    T Deserialize<T>(ReadOnlySpan<byte> bytes);
}

/// <summary>Serializes values as JSON, with the same type information as messages.</summary>
internal sealed class JsonStoreSerializer(IOptions<MessageSerializerOptions> options) : IStoreSerializer
{
    internal ValueSerializer Values { get; } = options.Value.Values;

    public byte[] Serialize<T>(T value) =>
        Values.Embed(SerializeWithoutNotes(value), GetTypeInfo<T>(), ValueRole.Stored);

    public T Deserialize<T>(ReadOnlySpan<byte> bytes) =>
        (T)Values.Read(bytes, notes: null, GetTypeInfo<T>(), ValueRole.Stored)!;

    internal byte[] SerializeWithoutNotes<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, GetTypeInfo<T>());

    /// <inheritdoc cref="ValueSerializer.KeepUnknownMembers"/>
    internal byte[]? KeepUnknownMembers<T>(ReadOnlySpan<byte> stored, byte[] written) =>
        Values.KeepUnknownMembers(stored, written, GetTypeInfo<T>());

    private JsonTypeInfo<T> GetTypeInfo<T>() =>
        options.Value.Json.TryGetTypeInfo(typeof(T), out JsonTypeInfo? typeInfo)
            ? (JsonTypeInfo<T>)typeInfo
            : throw new InvalidOperationException(
                $"The JSON options do not contain {typeof(T)}. Add the type to a JsonSerializerContext, and add the "
                + "context to MessageSerializerOptions.Json.TypeInfoResolverChain. Or register your own "
                + "IStoreSerializer.");
}
