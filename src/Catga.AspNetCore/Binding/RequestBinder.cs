using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.AspNetCore.Binding;

/// <summary>Builds the requests of one endpoint.</summary>
internal abstract class RequestBinder
{
    /// <summary>Builds the request.</summary>
    /// <exception cref="BadHttpRequestException">The request is invalid. The exception explains why.</exception>
    internal abstract ValueTask<BoundRequest> BindAsync(HttpContext context);
}

/// <summary>Takes the whole request from the body.</summary>
internal sealed class BodyBinder(Type request, RequestActivator activator, JsonContract json) : RequestBinder
{
    private readonly Lazy<JsonTypeInfo> _type = new(() => json.Of(request));

    /// <summary>The members in the body, as the OpenAPI document lists them.</summary>
    internal IEnumerable<MemberSource> Sources => activator.Members.Select(member =>
        new BodySource(member, json, query: null, needsValueTypes: false));

    /// <summary>Whether the request has no member that a client would send.</summary>
    internal bool IsEmpty => activator.IgnoredMembers.Count == 0
        && activator.Members.All(member => member.IsJsonIgnored || RequestMember.IsOfIdentity(request, member.Name))
        && json.Options.TryGetTypeInfo(request, out JsonTypeInfo? type)
        && type is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null };

    private HashSet<string> RequiredNames => field ??=
        new(_type.Value.Properties.Where(RequiredParameters.IsRequired).Select(each => each.Name), json.Names);

    internal override async ValueTask<BoundRequest> BindAsync(HttpContext context)
    {
        if (await RequestBody.ReadBytesAsync(context).ConfigureAwait(false) is not { } text)
            return new(CreateEmpty(context), Missing: []);

        // System.Text.Json sets a missing parameter of the constructor to null or 0, whatever its type says.
        object bound = RequestBody.Deserialize(text, _type.Value, json);
        JsonBody? body = null;
        return new(bound, [.. activator.Members
            .Where(member => member is { IsRequired: true, Parameter: not null, CanBeRead: true } && IsMissing(member))
            .Select(member => new MissingMember(
                member, member.JsonName, ValueLocation.Body,
                () => JsonFormatDescriber.Describe(_type.Value, member.JsonName)))]);

        bool IsMissing(RequestMember member) => member.ReadFrom(bound) is not { } value
            || (json.RefusesNull && member.Type.IsValueType && RequiredNames.Contains(member.JsonName)
                && value.Equals(RuntimeHelpers.GetUninitializedObject(member.Type))
                && !(body ??= JsonBody.Parse(text, RequiredNames, json)).TryGet(member.JsonName, out _));
    }

    private object CreateEmpty(HttpContext context)
    {
        if (!IsEmpty)
            throw BindingErrorFactory.Of(CatgaError.Invalid(BindingErrorFactory.NoBody));

        // A cross-origin page can send an empty POST with the user's cookies. Only JSON triggers a preflight.
        HttpRequest sent = context.Request;
        return sent.Headers["Sec-Fetch-Site"] is ["cross-site" or "same-site"] && !sent.HasJsonContentType()
            ? throw BindingErrorFactory.Of(
                CatgaError.Invalid("A cross-origin request must have a JSON body, such as {}."))
            : activator.Create(new MemberValue[activator.Members.Count]);
    }
}

/// <summary>Lets the request bind itself with its method <c>BindAsync</c>.</summary>
internal sealed class BindAsyncBinder(MethodInfo bind, ParameterInfo parameter) : RequestBinder
{
    internal override async ValueTask<BoundRequest> BindAsync(HttpContext context) => new(
        await BindAsyncSource.ReadAsync(bind, context, parameter).ConfigureAwait(false)
            ?? throw BindingErrorFactory.Of(CatgaError.Invalid("The request cannot be read.")),
        Missing: []);
}

/// <summary>Binds each member from its own source.</summary>
internal sealed class MemberBinder(RequestActivator activator, IReadOnlyList<MemberSource> sources) : RequestBinder
{
    internal required JsonContract Json { get; init; }

    internal required bool ReadsForm { get; init; }

    /// <summary>Whether the application sets members after binding, so a missing one is not yet an error.</summary>
    internal required bool IsCompletedLater { get; init; }

    internal required bool RefusesUnknownMembers { get; init; }

    /// <summary>The member that can be the body itself.</summary>
    internal ImplicitBodyMember? ImplicitBody { get; init; }

    /// <summary>Whether the body contains members by their names.</summary>
    internal bool ReadsBody { get; } = sources.Any(source => source is BodySource);

    internal IReadOnlyList<MemberSource> Sources => sources;

    /// <summary>The names that have a meaning in the body.</summary>
    private HashSet<string> Names =>
        field ??= new(sources.Select(source => source.Member.JsonName).Concat(ImplicitBody?.Names ?? []), Json.Names);

    internal override async ValueTask<BoundRequest> BindAsync(HttpContext context)
    {
        RequestInput input = new(context, sources);
        if (ReadsForm)
            input.Form = await RequestBody.ReadFormAsync(context).ConfigureAwait(false);
        if (ReadsBody && await RequestBody.ReadBytesAsync(context).ConfigureAwait(false) is { } text)
            SplitBody(JsonBody.Parse(text, Names, Json), input);

        var values = new MemberValue[sources.Count];
        List<MissingMember> missing = [];
        for (int index = 0; index < values.Length; index++)
        {
            MemberSource source = sources[index];
            values[index] = await source.ReadAsync(input).ConfigureAwait(false);
            if (!values[index].IsGiven && source.IsRequired)
                missing.Add(new(source.Member, source.Name, source.Location, source.Describe));
        }

        if (!IsCompletedLater)
            missing.ForEach(each => input.Refuse(each.Problem.Field, each.Problem.Sentence));
        input.ThrowIfRefused();
        try
        {
            return new(activator.Create(values), missing);
        }
        catch (ArgumentException) when (missing.Count > 0)
        {
            // The constructor does not accept the null that stands for a missing value.
            throw BindingErrorFactory.Of(BindingErrorFactory.Of(missing.Select(each => each.Problem)));
        }
    }

    private void SplitBody(JsonBody body, RequestInput input)
    {
        // A null is a request without values, as the OpenAPI document says for an optional body.
        if (body.FirstToken == JsonTokenType.Null)
            return;

        input.Body = body;
        if (IsUnnamed(body))
            input.ImplicitBody = ImplicitBody;
        else if (body.FirstToken != JsonTokenType.StartObject)
            throw BindingErrorFactory.Of(BindingErrorFactory.WrongBody(type: null));
        else if (RefusesUnknownMembers)
            RefuseUnknownMembers(body, input);
    }

    private bool IsUnnamed(JsonBody body) => ImplicitBody?.IsWholeBody(body) == true;

    private void RefuseUnknownMembers(JsonBody body, RequestInput input)
    {
        foreach (string name in body.Names)
        {
            if (!sources.Any(source => Json.Names.Equals(source.Member.JsonName, name)))
            {
                input.Refuse(name, BindingErrorFactory.UnknownMember(name, [.. sources
                    .Where(source => source is BodySource { Member.IsJsonIgnored: false })
                    .Select(source => source.Name)]));
            }
        }
    }
}
