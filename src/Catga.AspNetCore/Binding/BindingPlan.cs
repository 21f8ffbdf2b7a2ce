using System.Reflection;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing.Patterns;
using JsonOptions = Microsoft.AspNetCore.Http.Json.JsonOptions;

namespace Catga.AspNetCore.Binding;

/// <summary>Chooses each member's binding source: attributes first, then the route, then the defaults.</summary>
internal sealed class BindingPlan
{
    private readonly ParameterInfo _request;
    private readonly IServiceProvider _services;
    private readonly JsonContract _json;
    private readonly RequestActivator _activator;

    /// <summary>Creates a plan.</summary>
    /// <param name="request">The request, as a parameter of the endpoint.</param>
    /// <param name="services">The services of the application.</param>
    /// <param name="isCompletedLater">
    /// Whether the application sets members after the binding. Until then, a missing one or a null is not a mistake.
    /// </param>
    /// <param name="takesKey">Whether the endpoint assigns an id to a request that has none.</param>
    internal BindingPlan(ParameterInfo request, IServiceProvider services, bool isCompletedLater, bool takesKey)
    {
        IsCompletedLater = isCompletedLater;
        _request = request;
        _services = services;
        JsonOptions application = services.GetRequiredService<IOptions<JsonOptions>>().Value;
        _json = new JsonContract(application.SerializerOptions, request.ParameterType, !isCompletedLater);
        if (takesKey)
            _json.MakeIdentityOptional();
        _activator = new RequestActivator(request.ParameterType, _json.Options);
    }

    internal required string Method { get; init; }

    /// <summary>
    /// Whether the pattern of the endpoint itself has parameters. Such endpoints also read simple values from the
    /// query, and they reject a body in which a required <c>bool</c> is missing.
    /// </summary>
    internal required bool HasOwnParameters { get; init; }

    internal RequestActivator Shape => _activator;

    private bool IsCompletedLater { get; }

    private bool HasBody => Method != HttpMethods.Get && Method != HttpMethods.Delete;

    /// <summary>Creates the binder.</summary>
    /// <param name="pattern">The pattern with all its groups, or null while the groups are not known.</param>
    /// <exception cref="InvalidOperationException">A member has no source.</exception>
    internal RequestBinder CreateBinder(RoutePattern? pattern)
    {
        bool takesWholeBody = HasBody && !HasOwnParameters;
        if (takesWholeBody && BindAsyncSource.MethodOf(_request.ParameterType) is { } bind)
            return new BindAsyncBinder(bind, _request);

        SourceFinder finder = new(pattern, _json, _services, takesWholeBody) { IsCompletedLater = IsCompletedLater };
        MemberSource?[] sources = [.. _activator.Members.Select(finder.Find)];
        if (takesWholeBody && Array.TrueForAll(sources, source => source is null))
        {
            RefuseIfNeverCreated(_activator.Members);
            return new BodyBinder(_request.ParameterType, _activator, _json);
        }

        if (takesWholeBody)
            RefuseIfWhole(_request.ParameterType);
        bool readsForm = Array.Exists(sources, source => source?.Location == ValueLocation.Form);
        bool readsJson = HasBody && !readsForm
            && !Array.Exists(sources, source => source?.Location == ValueLocation.WholeBody);
        for (int index = 0; index < sources.Length; index++)
            sources[index] ??= RestOf(_activator.Members[index], readsForm, readsJson);
        RefuseIfNeverCreated(
            sources.Where(source => source is BodySource or WholeBodySource).Select(source => source!.Member));
        RefuseSecondBody(sources!);

        return new MemberBinder(_activator, sources!)
        {
            Json = _json,
            ReadsForm = readsForm,
            IsCompletedLater = IsCompletedLater,
            RefusesUnknownMembers = _json.RefusesUnknownMembers
                && !_activator.Members.Any(member => member.IsExtensionData),
            ImplicitBody = FindImplicitBody(sources!),
        };
    }

    /// <summary>Rejects a member that appears to come from the user's claims, but that is never bound.</summary>
    internal void RefuseUnreadClaims(RequestBinder binder)
    {
        Type request = _request.ParameterType;
        IEnumerable<MemberSource> sources = (binder as MemberBinder)?.Sources ?? (binder as BodyBinder)?.Sources ?? [];
        string? unread = UserClaimSource.ListClaimMembers(request)
            .Except(sources.OfType<UserClaimSource>().Select(source => source.Member.Name),
                StringComparer.OrdinalIgnoreCase)
            .FirstOrDefault() ?? UserClaimSource.FindInside(binder is BodyBinder
                ? [request]
                : sources.Where(each => each.Location != ValueLocation.Server).Select(each => each.Member.Type));
        if (unread is not null)
        {
            throw new InvalidOperationException(
                $"[FromUserClaim] has no effect on {unread}. Apply it to a constructor parameter of {request.Name} "
                + "itself, or to one of its properties with a public setter. The request must not have a BindAsync "
                + "method.");
        }
    }

    /// <summary>Rejects members that clients appear able to send, but that never get a value.</summary>
    internal void RefuseIgnoredMembers(RequestBinder binder)
    {
        Type request = _request.ParameterType;
        if (IsCompletedLater || BindAsyncSource.MethodOf(request) is not null
            || request.IsDefined(typeof(JsonConverterAttribute)))
        {
            return;
        }

        // A body that is read as a whole can fill a list without a setter, so do not report it.
        bool isWhole = HasBody && !HasOwnParameters;
        if (_activator.IgnoredMembers.FirstOrDefault(each => !isWhole || !IsPopulated(each)) is { } member)
            throw BindingProblems.CannotBeSet(member.Name, request.Name);
        if ((binder as MemberBinder)?.Sources.OfType<UnsupportedTypeSource>().FirstOrDefault() is { } source)
            throw BindingProblems.CannotBeRead(source.Member.Name, request.Name, source.Member.Type.Name);
    }

    /// <summary>Rejects members that appear closed to clients, but that a query or a form can set.</summary>
    internal void RefuseOpenMembers(RequestBinder binder)
    {
        foreach (MemberSource source in (binder as MemberBinder)?.Sources ?? [])
        {
            RequestMember member = source.Member;
            if (member.IsJsonIgnored && !IsCompletedLater
                && source is BodySource { IsAlsoInQuery: true }
                    or TextSource { Location: ValueLocation.Query or ValueLocation.Form }
                && !member.Attributes.Any(attribute => attribute is IFromQueryMetadata or IFromFormMetadata))
            {
                throw BindingProblems.CanBeSet(member.Name, member.Owner.Name);
            }
        }
    }

    private bool IsPopulated(MemberInfo member) => JsonObjectCreationHandling.Populate ==
        ((member.GetCustomAttribute<JsonObjectCreationHandlingAttribute>()
            ?? _request.ParameterType.GetCustomAttribute<JsonObjectCreationHandlingAttribute>())?.Handling
            ?? _json.Options.PreferredObjectCreationHandling);

    /// <summary>Rejects a request type with a required member that cannot be created from JSON.</summary>
    private void RefuseIfNeverCreated(IEnumerable<RequestMember> inJson)
    {
        if (!IsCompletedLater && !_request.ParameterType.IsDefined(typeof(JsonConverterAttribute))
            && inJson.FirstOrDefault(member => member.IsRequired && _json.CannotCreate(member)) is { } never)
        {
            throw BindingProblems.AlwaysFails(
                $"{SourceFinder.Describe(never)} cannot be read from JSON, because {never.Type.Name} is an interface "
                + "or an abstract class. Use a class, add [JsonDerivedType] or a converter, or add [FromServices]. "
                + "For a closed hierarchy, set the JSON option InferClosedTypePolymorphism.");
        }
    }

    /// <summary>Rejects a member that needs the body after another one has read it.</summary>
    private static void RefuseSecondBody(MemberSource[] sources)
    {
        if (sources.OfType<WholeBodySource>().FirstOrDefault() is { } first
            && Array.Find(sources,
                other => other != first && other is WholeBodySource or { Location: ValueLocation.Form }) is { } second)
        {
            throw BindingProblems.AlwaysFails(
                $"{SourceFinder.Describe(second.Member)} has no source: {first.Member.Name} is the whole body. Remove "
                + "[FromBody], or put both values into one type.");
        }
    }

    /// <summary>Rejects a request type that is deserialized as a whole and cannot have several sources.</summary>
    private void RefuseIfWhole(Type request)
    {
        if (request.IsDefined(typeof(JsonConverterAttribute))
            || _activator.Members.Any(member => member.IsExtensionData))
        {
            throw new InvalidOperationException(
                $"{request.Name} has a JSON converter or [JsonExtensionData], so all its values must come from the "
                + "body. Rename the members that match route parameters, or remove the attribute.");
        }
    }

    /// <summary>Finds the source of a member that no attribute, type or route decides.</summary>
    private MemberSource RestOf(RequestMember member, bool readsForm, bool readsJson)
    {
        TextValueParser? parser = TextValueParser.Of(member.Type);
        TextSource? query = HasOwnParameters && parser is { IsList: false } && !IsHidden(member)
            ? new TextSource(member, ValueLocation.Query, member.JsonName, parser)
            : null;
        if (readsForm && parser is not null && !IsHidden(member))
            return new TextSource(member, ValueLocation.Form, member.JsonName, parser) { Query = query };
        if (parser is null && (HasOwnParameters || !HasBody) && IsService(member.Type))
        {
            return new DelegateSource(member, ValueLocation.Server, member.JsonName, input =>
                input.Context.RequestServices.GetRequiredService(member.Type));
        }

        if (readsJson)
            return new BodySource(member, _json, query, needsValueTypes: HasOwnParameters);
        if (parser is not null && !IsHidden(member))
            return new TextSource(member, ValueLocation.Query, member.JsonName, parser);

        if (member is { IsNeverBound: true, IsRequired: false } || (member.IsNeverBound && IsCompletedLater))
            return DelegateSource.ForUnbound(member);

        if (member is { Parameter: null, IsRequired: false })
        {
            return member.IsJsonIgnored || IsCompletedLater
                ? DelegateSource.ForUnbound(member)
                : new UnsupportedTypeSource(member);
        }

        if (member.IsNeverBound)
            throw new InvalidOperationException($"{SourceFinder.Describe(member)} is required, but has [BindNever].");

        string reason = HasBody ? "the body is a form or another member" : $"{Method} requests have no body";
        throw new InvalidOperationException(
            $"{SourceFinder.Describe(member)} has no source: {reason}, and {member.Type.Name} cannot be parsed from a "
            + $"string. Implement IParsable<{member.Type.Name}>, or add an attribute such as "
            + $"{(readsForm ? "[FromForm]" : "[FromServices]")} to the member.");
    }

    // A property with [JsonIgnore] that is not a constructor parameter is hidden from clients.
    private bool IsHidden(RequestMember member) =>
        member.IsNeverBound || (member is { IsJsonIgnored: true, Parameter: null } && !_activator.HasNoParameters);

    // Every IEnumerable<T> is a service: the list of all services of the type.
    private bool IsService(Type type) =>
        !(type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>))
        && _services.GetService<IServiceProviderIsService>()?.IsService(type) is true;

    private ImplicitBodyMember? FindImplicitBody(MemberSource[] sources) =>
        sources.OfType<BodySource>()
            .Where(source => !source.Member.IsExtensionData)
            .Where(source => TextValueParser.Of(source.Member.Type) is not { IsList: false }).ToArray() is [var single]
            ? new ImplicitBodyMember(single.Member, sources, HasOwnParameters, _json)
            : null;
}
