using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging.Values;

namespace Catga.Messaging;

/// <summary>Options for the serialization of messages.</summary>
public sealed class MessageSerializerOptions
{
    private const int DefaultMaxDepth = 64;

    private int? _maxPayloadBytes;

    /// <summary>
    /// The JSON options. If your application is trimmed or compiled ahead of time, add your source-generated contexts
    /// here.
    /// </summary>
    /// <value>
    /// Default: camel-case names, and reflection where the application allows it. To add a context, call
    /// <c>Json.TypeInfoResolverChain.Insert(0, MyContext.Default)</c>.
    /// </value>
    public JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web)
    {
        TypeInfoResolver = DefaultResolver(),
        InferClosedTypePolymorphism = true,
        NumberHandling = JsonNumberHandling.AllowReadingFromString | JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    /// <summary>The maximum size of a serialized message in bytes, for sending and for receiving.</summary>
    /// <value>1 to 1,073,741,824. Default: 1,048,576 (1 MiB), or the broker's limit if that is higher.</value>
    public int MaxPayloadBytes
    {
        get => _maxPayloadBytes ?? int.Clamp(BusLimit, 1024 * 1024, 1024 * 1024 * 1024);
        set => _maxPayloadBytes = value;
    }

    /// <summary>
    /// A copy of <see cref="Json"/> for Catga's own messages between nodes. It writes the same text, but reads it
    /// without the application's stricter rules, and allows one more level for a wrapper around a message.
    /// </summary>
    internal JsonSerializerOptions InternalJson => field ??= new(Json)
    {
        MaxDepth = int.Min(Json.MaxDepth == 0 ? DefaultMaxDepth : Json.MaxDepth, int.MaxValue - 1) + 1,
        RespectNullableAnnotations = false,
        RespectRequiredConstructorParameters = false,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
    };

    /// <summary>A copy of <see cref="Json"/> that also carries the internal members of responses.</summary>
    internal JsonSerializerOptions ResponseJson => field ??= RoundTripResolver.WithInternalMembers(Json);

    /// <summary>Reads and annotates the values that any release of the application has written.</summary>
    internal ValueSerializer Values => field ??= new(this);

    /// <summary>The conversions of <c>AddConversion</c>, by the type that reads the JSON.</summary>
    internal Dictionary<Type, Action<JsonObject>> Conversions { get; } = [];

    /// <summary>The size of the largest message that the bus carries; zero if it does not say.</summary>
    internal int BusLimit { get; set; }

    /// <summary>The checks that the serializers for storage and for forwarding both call.</summary>
    internal SerializationObservers Observers { get; } = new();

    /// <summary>
    /// Whether published messages use member names as declared, such as <c>OrderId</c> instead of <c>orderId</c>.
    /// Services that read JSON with the default .NET options need this.
    /// </summary>
    /// <value>
    /// Default: false. You can change it at any time, because Catga reads both forms. It does not apply to commands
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
