using System.Text.Json.Serialization;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>The types that the tables contain as JSON, in addition to the types of the application.</summary>
[JsonSerializable(typeof(Dictionary<string, string>))]
[JsonSerializable(typeof(CatgaError))]
internal sealed partial class TableJson : JsonSerializerContext;
