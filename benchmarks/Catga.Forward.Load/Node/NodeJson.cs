using System.Text.Json.Serialization;

namespace Catga.Forward.Load.Node;

/// <summary>Both ways use the same generated code for JSON.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Nothing))]
[JsonSerializable(typeof(ForOwner))]
[JsonSerializable(typeof(Done))]
[JsonSerializable(typeof(WriteNumber))]
[JsonSerializable(typeof(int))]
internal sealed partial class NodeJson : JsonSerializerContext;
