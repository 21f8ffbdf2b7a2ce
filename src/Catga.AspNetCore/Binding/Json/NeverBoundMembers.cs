using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Mvc.ModelBinding;

namespace Catga.AspNetCore.Binding;

/// <summary>Keeps a JSON body from setting a member that has <see cref="BindNeverAttribute"/>, at any depth.</summary>
internal static class NeverBoundMembers
{
    internal static void Protect(JsonTypeInfo contract)
    {
        foreach (JsonPropertyInfo member in contract.Properties.Where(IsNeverBound))
        {
            member.IsRequired = false;
            if (member.AssociatedParameter is { } parameter)
            {
                member.IsSetNullable = parameter.IsNullable || !parameter.ParameterType.IsValueType;
                member.CustomConverter = (JsonConverter)Activator.CreateInstance(
                    typeof(DefaultArgument<>).MakeGenericType(member.PropertyType), [parameter.DefaultValue])!;
            }
            else
            {
                (member.Set, member.ObjectCreationHandling) = (null, JsonObjectCreationHandling.Replace);
            }
        }
    }

    private static bool IsNeverBound(JsonPropertyInfo member) =>
        member.AttributeProvider?.IsDefined(typeof(BindNeverAttribute), inherit: true) == true;

    /// <summary>Skips the client's value, because the serializer requires a member for each parameter.</summary>
    private sealed class DefaultArgument<T>(object? declared) : JsonConverter<T>
    {
        public override bool HandleNull => true;

        public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TrySkip() && declared is not null ? (T)declared : default;

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, options);
    }
}
