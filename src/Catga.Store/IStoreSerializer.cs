using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;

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
    internal JsonSerializerOptions Json { get; } = options.Value.Json;

    public byte[] Serialize<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, GetTypeInfo<T>());

    public T Deserialize<T>(ReadOnlySpan<byte> bytes) => JsonSerializer.Deserialize(bytes, GetTypeInfo<T>())!;

    private JsonTypeInfo<T> GetTypeInfo<T>() =>
        Json.TryGetTypeInfo(typeof(T), out JsonTypeInfo? typeInfo)
            ? (JsonTypeInfo<T>)typeInfo
            : throw new InvalidOperationException(
                $"The JSON options do not contain {typeof(T)}. Add the type to a JsonSerializerContext, and add the "
                + "context to MessageSerializerOptions.Json.TypeInfoResolverChain. Or register your own "
                + "IStoreSerializer.");
}
