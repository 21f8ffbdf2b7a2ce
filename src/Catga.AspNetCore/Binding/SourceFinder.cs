using System.IO.Pipelines;
using System.Security.Claims;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Catga.AspNetCore.Binding;

/// <summary>Finds the source of a member that is bound from outside the JSON body.</summary>
/// <param name="pattern">The pattern with all its groups, or null while the groups are not known.</param>
/// <param name="json">Reads JSON.</param>
/// <param name="services">The services of the application.</param>
/// <param name="bodyNamesMembers">
/// Whether the body always contains member names. If so, a type with a <c>BindAsync</c> method is read from the body.
/// </param>
internal sealed class SourceFinder(
    RoutePattern? pattern, JsonContract json, IServiceProvider services, bool bodyNamesMembers)
{
    /// <summary>Whether the application sets members after the binding.</summary>
    internal required bool IsCompletedLater { get; init; }

    /// <summary>Finds the source. Returns null if neither an attribute, the type nor the route decides.</summary>
    internal MemberSource? Find(RequestMember member) =>
        FindByAttribute(member) ?? FindByType(member) ?? ByOwnMethod(member) ?? (MemberSource?)FindByRoute(member)
        ?? (member is { IsNeverBound: true, IsJsonIgnored: false } ? Unbound(member) : null);

    /// <summary>Reads a value from text.</summary>
    /// <exception cref="InvalidOperationException">The type cannot be read from text.</exception>
    internal static TextSource FromText(RequestMember member, ValueLocation location, string name) =>
        new(member, location, name, TextValueParser.Of(member.Type) ?? throw new InvalidOperationException(
            $"{Describe(member)} comes from the {location.ToString().ToLowerInvariant()}, but {member.Type.Name} "
            + "cannot be parsed from a string. Implement IParsable<T>, or use another type."));

    internal static string Describe(RequestMember member) => $"The member {member.Name} of {member.Owner.Name}";

    private MemberSource? FindByAttribute(RequestMember member)
    {
        if (member.Attributes.OfType<FromUserClaimAttribute>().FirstOrDefault() is { } claim)
            return new UserClaimSource(member, claim.ClaimType);

        foreach (Attribute attribute in member.Attributes)
        {
            switch (attribute)
            {
                case IFromRouteMetadata { Name: var name }:
                    return FromText(member, ValueLocation.Route, InRoute(member, name));
                case IFromQueryMetadata { Name: var name }:
                    return FromText(member, ValueLocation.Query, name ?? member.JsonName);
                case IFromHeaderMetadata { Name: var name }:
                    return FromText(member, ValueLocation.Header, name ?? member.Name);
                case IFromFormMetadata { Name: var name }:
                    return FromForm(member, name);
                case IFromBodyMetadata:
                    return new WholeBodySource(member, json);
                case IFromServiceMetadata:
                    return FromServer(member, context => context.RequestServices.GetRequiredService(member.Type));
                case FromKeyedServicesAttribute { Key: var key }:
                    return FromServer(
                        member, context => context.RequestServices.GetRequiredKeyedService(member.Type, key));
                default:
                    continue;
            }
        }

        return null;
    }

    private static MemberSource? FindByType(RequestMember member)
    {
        Type type = member.Type;
        if (type == typeof(HttpContext))
            return FromServer(member, context => context);
        if (type == typeof(HttpRequest))
            return FromServer(member, context => context.Request);
        if (type == typeof(HttpResponse))
            return FromServer(member, context => context.Response);
        if (type == typeof(ClaimsPrincipal))
            return FromServer(member, context => context.User);
        if (type == typeof(CancellationToken))
            return FromServer(member, context => context.RequestAborted);
        if (type == typeof(Stream))
            return FromBody(member, request => request.Body);
        if (type == typeof(PipeReader))
            return FromBody(member, request => request.BodyReader);

        // A list that is hidden from the JSON does not turn the body into a form, unless it has [FromForm].
        return member.IsJsonIgnored && ListTypes.ItemOf(type) is not null ? null : FileOf(member, member.JsonName);
    }

    /// <summary>Reads uploaded files and whole forms.</summary>
    private static MemberSource? FileOf(RequestMember member, string name)
    {
        Type type = member.Type;
        if (type == typeof(IFormFileCollection))
            return new DelegateSource(member, ValueLocation.Form, name, static input => input.Form?.Files);
        if (type == typeof(IFormCollection))
            return new DelegateSource(member, ValueLocation.Form, name, static input => input.Form);
        return FileSource.IsFile(type) ? new FileSource(member, name) : null;
    }

    private BindAsyncSource? ByOwnMethod(RequestMember member) =>
        (!bodyNamesMembers || typeof(IBindAsyncOnlyValue).IsAssignableFrom(member.Type))
        && BindAsyncSource.MethodOf(member.Type) is { } bind
            ? new BindAsyncSource(member, bind)
            : null;

    private DelegateSource Unbound(RequestMember member) => !member.IsRequired || IsCompletedLater
        ? DelegateSource.ForUnbound(member)
        : throw new InvalidOperationException($"{Describe(member)} is required, but has [BindNever].");

    private TextSource? FindByRoute(RequestMember member) =>
        FindParameter(member) is { } parameter && TextValueParser.Of(member.Type) is { } parser
            ? new TextSource(member, ValueLocation.Route, parameter.Name, parser)
            : null;

    // A parameter such as {order-id} also binds OrderId. Otherwise, the body could name another order than the path.
    private RoutePatternParameterPart? FindParameter(RequestMember member) =>
        pattern?.GetParameter(member.Name) ?? pattern?.GetParameter(member.JsonName)
        ?? pattern?.Parameters.FirstOrDefault(
            each => IsAlike(each.Name, member.Name) || IsAlike(each.Name, member.JsonName));

    private static bool IsAlike(string one, string other) => string.Concat(one.Where(char.IsLetterOrDigit))
        .Equals(string.Concat(other.Where(char.IsLetterOrDigit)), StringComparison.OrdinalIgnoreCase);

    private MemberSource FromForm(RequestMember member, string? name)
    {
        if (FileOf(member, name ?? member.JsonName) is { } file)
            return file;
        return TextValueParser.Of(member.Type) is { } parser
            ? new TextSource(member, ValueLocation.Form, name ?? member.JsonName, parser)
            : new FormObjectSource(member, name ?? member.JsonName, services);
    }

    private string InRoute(RequestMember member, string? name)
    {
        if (pattern is null)
            return name ?? member.Name;
        return (name is null ? FindParameter(member) : pattern.GetParameter(name))?.Name
            ?? throw new InvalidOperationException(
                $"{Describe(member)} has [FromRoute], but '{pattern.RawText}' has no parameter "
                + $"'{name ?? member.Name}'.");
    }

    private static DelegateSource FromServer(RequestMember member, Func<HttpContext, object> read) =>
        new(member, ValueLocation.Server, member.JsonName, input => read(input.Context));

    private static DelegateSource FromBody(RequestMember member, Func<HttpRequest, object> read) =>
        new(member, ValueLocation.WholeBody, member.JsonName, input => read(input.Context.Request));
}
