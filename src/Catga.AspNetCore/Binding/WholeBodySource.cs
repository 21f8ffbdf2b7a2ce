using System.Text.Json.Serialization.Metadata;

namespace Catga.AspNetCore.Binding;

/// <summary>Reads a member with <c>[FromBody]</c>: the whole body is its value.</summary>
internal sealed class WholeBodySource(RequestMember member, JsonContract json)
    : MemberSource(member, ValueLocation.WholeBody, member.JsonName)
{
    private readonly Lazy<JsonTypeInfo> _type = new(() => json.Of(member));

    internal override async ValueTask<MemberValue> ReadAsync(RequestInput input) =>
        await RequestBody.ReadBytesAsync(input.Context).ConfigureAwait(false) is { } text
            ? MemberValue.Of(RequestBody.Deserialize(text, _type.Value, json))
            : MemberValue.Missing;

    internal override string? Describe() => json.Describe(Member);
}
