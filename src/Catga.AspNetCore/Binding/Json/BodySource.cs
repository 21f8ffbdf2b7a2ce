using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.AspNetCore.Binding;

/// <summary>Reads a member from the JSON object in the body, or a simple value from the query.</summary>
/// <param name="member">The member.</param>
/// <param name="json">Reads the JSON.</param>
/// <param name="query">Reads the query. Null if the value must be in the body.</param>
/// <param name="needsValueTypes">
/// Whether every missing value type is rejected, even a <c>bool</c> or one that <c>prepare</c> has left unchanged.
/// </param>
internal sealed class BodySource(RequestMember member, JsonContract json, TextSource? query, bool needsValueTypes)
    : MemberSource(member, ValueLocation.Body, member.JsonName)
{
    private readonly Lazy<JsonTypeInfo> _type = new(() => json.Of(member));

    internal override bool IsRequired =>
        Member.IsRequired && !OmitsZero && (needsValueTypes || Member.Parameter is null || !Member.Type.IsValueType
            || (json.RefusesNull && !RequiredParameters.CanOmit(Member.Name, Member.Type)
                && !RequiredParameters.IsOmittedOnPurpose(Member.Declaration, Member.Type, json.Options)));

    internal bool IsAlsoInQuery => query is not null;

    private bool OmitsZero => Member is { Parameter: not null, IsJsonIgnored: false }
        && RequiredParameters.IsOmittedOnPurpose(Member.Declaration, Member.Type, json.Options);

    internal override ValueTask<MemberValue> ReadAsync(RequestInput input)
    {
        MemberValue inQuery = query?.Read(input) ?? MemberValue.Missing;
        MemberValue inBody = input.Body is { } body && !Member.IsJsonIgnored
            ? Read(body, input, inQuery.IsGiven)
            : MemberValue.Missing;
        if (inBody.IsGiven && inQuery.IsGiven && !Equals(inBody.Value, inQuery.Value))
            return new(input.Refuse(Name, $"{Name} has different values in the body and in the query string."));
        return new(inBody.IsGiven ? inBody : inQuery);
    }

    internal override string? Describe() => json.Describe(Member);

    private MemberValue Read(JsonBody body, RequestInput input, bool isInQuery)
    {
        if (input.ImplicitBody?.Member == Member)
            return Convert(body.Text, input);
        if (Member.IsExtensionData && input.ImplicitBody is null && body.FindRest(Name, json) is { } rest)
            return Convert(rest, input);
        if (!body.TryGet(Name, out ReadOnlyMemory<byte> value))
            return MemberValue.Missing;
        if (input.ImplicitBody is not { } unnamed || !unnamed.HasMember(Name))
            return Convert(value, input);
        if (isInQuery || !unnamed.IsInDoubt(body))
            return MemberValue.Missing;

        string other = unnamed.Member.JsonName;
        return input.Refuse(
            Name, $"{Name} can belong to the request or to {other}. Send the values of {other} inside \"{other}\".");
    }

    private MemberValue Convert(ReadOnlyMemory<byte> value, RequestInput input)
    {
        if (!Member.AcceptsNull && value.Span.SequenceEqual("null"u8))
            return ConvertNull(input);
        try
        {
            return MemberValue.Of(JsonValueReader.Read(value.Span, _type.Value, json));
        }
        catch (Exception failure) when (BindingErrorFactory.IsOfJson(failure))
        {
            CatgaError error =
                BindingErrorFactory.Explain(failure, _type.Value, input.ImplicitBody?.Member == Member ? "" : Name);
            if (error.Details is null)
                return input.Refuse(Name, BindingErrorFactory.WrongValue(Name, Describe()));
            foreach ((string field, IReadOnlyList<string> sentences) in error.Details)
                input.Refuse(field, string.Join(' ', sentences));
            return MemberValue.Of(null);
        }
    }

    /// <summary>Lets the converter of the type decide whether a null stands for one of its values.</summary>
    private MemberValue ConvertNull(RequestInput input)
    {
        object? value;
        try
        {
            value = JsonSerializer.Deserialize("null"u8, _type.Value);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // A converter that does not expect a null can throw anything.
            value = null;
        }

        if (value is not null && !json.RefusesEmptyUnion(_type.Value))
            return MemberValue.Of(value);
        return json.RefusesNull ? input.Refuse(Name, BindingErrorFactory.Null(Name, Describe())) : MemberValue.Missing;
    }
}
