using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging;

/// <summary>Options for the serialization of messages.</summary>
public sealed class MessageSerializerOptions
{
    private int? _maxPayloadBytes;

    /// <summary>
    /// The JSON options. If your program is trimmed or compiled ahead of time, add your source-generated contexts here.
    /// </summary>
    /// <value>
    /// Default: camel-case names, and reflection where the program allows it. To add a context, call
    /// <c>Json.TypeInfoResolverChain.Insert(0, MyContext.Default)</c>.
    /// </value>
    public JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web)
    {
        TypeInfoResolver = DefaultResolver(),
        NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    /// <summary>The maximum size of a serialized message in bytes, for sending and for receiving.</summary>
    /// <value>1 to 1,073,741,824. Default: 1,048,576 (1 MiB), or the higher limit of the broker.</value>
    public int MaxPayloadBytes
    {
        get => _maxPayloadBytes ?? int.Clamp(BusLimit, 1024 * 1024, 1024 * 1024 * 1024);
        set => _maxPayloadBytes = value;
    }

    /// <summary>
    /// Whether a message of a bus is refused if it lacks a member that has no default value, if it has null for a
    /// member that is not nullable, or a value whose meaning is open, such as a number that its enum lacks.
    /// </summary>
    /// <value>Default: false, which means a warning. <c>UseDatabase</c> and <c>UseReplicatedStore</c> set it.</value>
    public bool RefusesIncompleteMessages
    {
        get;
        set => (field, AcceptsAnyContent) = (value, !value);
    }

    /// <summary>Whether the application itself has turned <see cref="RefusesIncompleteMessages"/> off.</summary>
    internal bool AcceptsAnyContent { get; private set; }

    /// <summary>The size of the largest message that the bus carries; zero if it does not say.</summary>
    internal int BusLimit { get; set; }

    /// <summary>
    /// Whether published messages have the member names of their types, such as <c>OrderId</c>, instead of
    /// <c>orderId</c>. Services that read JSON with the default options of .NET need this.
    /// </summary>
    /// <value>
    /// Default: false. You can change it at any time, because this library reads both. It does not apply to commands
    /// that are forwarded in a cluster, or to stored values.
    /// </value>
    public bool UsesDeclaredNames { get; set; }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only where the program allows reflection.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Only where the program allows reflection.")]
    private static IJsonTypeInfoResolver DefaultResolver() =>
        JsonSerializer.IsReflectionEnabledByDefault
            ? new DefaultJsonTypeInfoResolver()
            : JsonTypeInfoResolver.Combine();
}
