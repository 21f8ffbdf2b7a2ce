using System.Text.Json;
using Catga.AspNetCore.Binding;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Catga.AspNetCore.Description;

/// <summary>Describes an endpoint to ASP.NET Core, which writes the OpenAPI document from it.</summary>
internal static class EndpointDescription
{
    private const string Json = ContentTypeError.Json;
    private const string Problem = "application/problem+json";

    /// <summary>Describes what the endpoint reads. The pattern includes all its groups.</summary>
    internal static IEnumerable<object> DescribeInput(
        Type request, RequestBinder binder, RoutePattern pattern, JsonSerializerOptions application)
    {
        IReadOnlyList<MemberSource> members = binder is MemberBinder { Sources: var sources } ? sources : [];
        IEnumerable<object> body = binder switch
        {
            BodyBinder whole =>
            [
                new AcceptedBody(() => TypeOf(request, whole, application), Json) { IsOptional = whole.IsEmpty },
                new NoCookieRedirect(),
            ],
            MemberBinder parts => BodyOf(request, parts, application),
            _ => [],
        };
        return
        [
            .. pattern.Parameters
                .Where(parameter => !members.Any(member =>
                    member.Location == ValueLocation.Route && member.Name == parameter.Name))
                .Select(parameter => DescribeUnread(parameter.Name, request)),
            .. members.Select(Describe).OfType<object>(),
            .. body,
        ];
    }

    /// <summary>Describes the header with the idempotency key, if the endpoint or a member reads it.</summary>
    internal static IEnumerable<object> DescribeKey(Type request, RequestBinder binder, string header, bool takesKey)
    {
        IReadOnlyList<MemberSource> sources = (binder as MemberBinder)?.Sources ?? [];
        bool isRead = takesKey || sources.Any(source => source.Member.Type.IsAssignableTo(typeof(IBindAsyncOnlyValue)));
        if (isRead && !sources.Any(source => source.Location == ValueLocation.Header && Describe(source) is not null
            && source.Name.Equals(header, StringComparison.OrdinalIgnoreCase)))
        {
            yield return new DescribedValue("$key", isOptional: true, isFormField: false, () => new DescribedParameter(
                header, typeof(string), request, original: null, [new FromHeaderAttribute { Name = header }]));
        }
    }

    internal static object DescribeResponse(Type response) => response == typeof(Unit)
        ? new ProducesResponseTypeAttribute(StatusCodes.Status204NoContent)
        : new ProducesResponseTypeAttribute(response, StatusCodes.Status200OK, Json);

    internal static object DescribeEvents(Type item) =>
        new ProducesResponseTypeMetadata(StatusCodes.Status200OK, item, ["text/event-stream"]);

    internal static IEnumerable<object> DescribeErrors(IEnumerable<int> statuses) => statuses.Distinct().Order()
        .Select(status => new ProducesResponseTypeAttribute(typeof(ProblemDetails), status, Problem));

    // The client must send a parameter of the route, even if only a filter or a function of the application reads it.
    private static DescribedValue DescribeUnread(string name, Type request) =>
        new(name, isOptional: false, isFormField: false, () => new DescribedParameter(
            name, typeof(string), request, original: null, [new FromRouteAttribute { Name = name }]));

    private static DescribedValue? Describe(MemberSource source)
    {
        Attribute? place = source.Location switch
        {
            ValueLocation.Route => new FromRouteAttribute { Name = source.Name },
            ValueLocation.Query => new FromQueryAttribute { Name = source.Name },
            ValueLocation.Header => new FromHeaderAttribute { Name = source.Name },
            ValueLocation.Form => new FromFormAttribute { Name = source.Name },
            ValueLocation.WholeBody => new FromBodyAttribute(),
            _ => null,
        };
        if (place is null || RequestMember.IsOfIdentity(source.Member.Owner, source.Member.Name))
            return null;

        RequestMember member = source.Member;
        bool isText = source is TextSource;

        // The names must be unique, and a header can have the name of a query parameter. Fields are found by name.
        string key = source.Location == ValueLocation.Form ? source.Name : member.Name;
        return new(key, !source.IsRequired, isFormField: isText && source.Location == ValueLocation.Form, () =>
            new DescribedParameter(
                source.Name, ShownTypeOf(source), member.Declaration, member.Parameter,
                [place, .. member.Attributes.Where(attribute => !IsPlace(attribute))]));
    }

    private static IEnumerable<object> BodyOf(Type request, MemberBinder binder, JsonSerializerOptions application)
    {
        if (binder.ReadsForm)
            yield return new AcceptedBody(() => null, ContentTypeError.MultipartForm, ContentTypeError.UrlEncodedForm);

        BodySource[] body = [.. binder.Sources.OfType<BodySource>().Where(IsShown)];
        if (body.Length == 0)
            yield break;

        if (!Array.TrueForAll(body, source => source.IsAlsoInQuery))
            yield return new NoCookieRedirect();
        yield return new DescribedValue("$body", Array.TrueForAll(body, source => !source.IsRequired), false, () =>
        {
            Type type = body is [var single] && single.Member == binder.ImplicitBody?.Member
                ? single.Member.Type
                : OpenApiBodyTypeFactory.Create(request, body, OmittedNames(binder.Sources.Except(body)), application);
            return new DescribedParameter("body", type, request, original: null, [new FromBodyAttribute()]);
        });
    }

    private static Type TypeOf(Type request, BodyBinder binder, JsonSerializerOptions application) =>
        binder.Sources.All(IsShown)
            ? request
            : OpenApiBodyTypeFactory.Create(request, binder.Sources.Where(IsShown), leftOut: [], application);

    private static IEnumerable<string> OmittedNames(IEnumerable<MemberSource> sources) => sources
        .Where(source => !RequestMember.IsOfIdentity(source.Member.Owner, source.Member.Name))
        .Select(source => char.ToUpperInvariant(source.Member.Name[0]) + source.Member.Name[1..]);

    private static bool IsShown(MemberSource source) =>
        !source.Member.IsJsonIgnored && !RequestMember.IsOfIdentity(source.Member.Owner, source.Member.Name);

    private static bool IsPlace(Attribute attribute) => attribute
        is IFromRouteMetadata or IFromQueryMetadata or IFromHeaderMetadata or IFromFormMetadata or IFromBodyMetadata;

    private static Type ShownTypeOf(MemberSource source) => source switch
    {
        TextSource => ShownTypeOf(source.Member.Type),
        FileSource when source.Member.Type != typeof(IFormFile) => typeof(IFormFileCollection),
        _ => source.Member.Type,
    };

    /// <summary>A type of the application that is read from text appears as a string.</summary>
    private static Type ShownTypeOf(Type declared)
    {
        if (declared.IsArray)
            return ShownTypeOf(declared.GetElementType()!).MakeArrayType();
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        return type.IsEnum || type.IsGenericType || type.Namespace == nameof(System) ? declared : typeof(string);
    }
}
