using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Leadership;
using Catga.Messaging;

namespace Catga.Cluster.Forwarding;

/// <summary>Serializes the exceptions of handlers for their senders on other nodes.</summary>
internal sealed class ForwardedExceptionSerializer(
    IEnumerable<ForwardedExceptionType> types, IOptions<MessageSerializerOptions> messageOptions)
{
    // The name of every exception for which the application has registered no conversion.
    private const string AnyType = "*";

    private readonly ForwardedExceptionType[] _types = [.. types];
    private readonly JsonSerializerOptions _json = messageOptions.Value.Json;

    /// <summary>Writes an exception if it has a registered conversion, or if its sender takes any type.</summary>
    public bool TryWrite(
        Exception exception, bool takesAnyType, [NotNullWhen(true)] out string? name, out ReadOnlyMemory<byte> data)
    {
        (name, data) = Array.Find(_types, each => each.IsFor(exception)) is { } type
            ? (type.Name, type.Write(exception, _json))
            : takesAnyType ? (AnyType, new ExceptionCopier(_json).Write(exception)) : (null, null);
        return name is not null;
    }

    /// <summary>Creates an exception that a handler on another node has thrown.</summary>
    /// <returns>The exception; null when this node does not know the type.</returns>
    public Exception? Read(string name, ReadOnlyMemory<byte> data)
    {
        Exception? exception = name == AnyType
            ? new ExceptionCopier(_json).Read(data.Span)
            : Array.Find(_types, each => each.Name == name)?.Read(data, _json);
        ThrownByHandler.Mark(exception);
        return exception;
    }
}

/// <summary>An exception type that the application has registered.</summary>
/// <param name="name">The full name of the type.</param>
internal abstract class ForwardedExceptionType(string name)
{
    public string Name { get; } = name;

    public abstract bool IsFor(Exception exception);

    public abstract byte[] Write(Exception exception, JsonSerializerOptions json);

    public abstract Exception Read(ReadOnlyMemory<byte> data, JsonSerializerOptions json);
}

internal sealed class ForwardedExceptionType<TException, TData>(
    Func<TException, TData> toData, Func<TData, TException> toException)
    : ForwardedExceptionType(typeof(TException).FullName!)
    where TException : Exception
{
    public override bool IsFor(Exception exception) => exception is TException;

    public override byte[] Write(Exception exception, JsonSerializerOptions json) =>
        JsonSerializer.SerializeToUtf8Bytes(toData((TException)exception), TypeOf(json));

    public override Exception Read(ReadOnlyMemory<byte> data, JsonSerializerOptions json) =>
        toException(JsonSerializer.Deserialize(data.Span, TypeOf(json))!);

    private static JsonTypeInfo<TData> TypeOf(JsonSerializerOptions json) =>
        json.GetTypeInfo<TData>();
}
