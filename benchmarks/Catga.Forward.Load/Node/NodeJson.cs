using System.Text.Json.Serialization;

namespace Catga.Forward.Load.Node;

/// <summary>Forwarding and the plain endpoint use the same generated JSON code.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(NoOpCommand))]
[JsonSerializable(typeof(NoOpOwnerCommand))]
[JsonSerializable(typeof(CommandResponse))]
[JsonSerializable(typeof(WriteNumber))]
[JsonSerializable(typeof(int))]
internal sealed partial class NodeJson : JsonSerializerContext;
