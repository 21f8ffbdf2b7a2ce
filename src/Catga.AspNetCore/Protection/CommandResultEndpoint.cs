using Catga.AspNetCore.Binding;
using Microsoft.AspNetCore.Authorization;

namespace Catga.AspNetCore.Protection;

/// <summary>A second endpoint in the group of a mapped command, which returns the result of that command.</summary>
/// <param name="group">The group that contains both endpoints.</param>
/// <param name="pattern">The route pattern of the command.</param>
/// <param name="builder">The endpoint.</param>
/// <param name="read">Reads the stored command, for policies that need it as their resource.</param>
internal sealed class CommandResultEndpoint(
    RouteGroupBuilder group, string pattern, RouteHandlerBuilder builder, Func<HttpContext, Task<object>> read)
{
    /// <summary>Rejects the same callers as the command's endpoint.</summary>
    /// <param name="attributes">The attributes of the command and of its handler.</param>
    /// <param name="binder">The binder of the command, which can require claims.</param>
    /// <param name="services">The services of the application.</param>
    internal void Protect(EndpointAttributeSelector attributes, RequestBinder binder, IServiceProvider services)
    {
        // The metadata of outer groups precedes this marker, and the conventions of MapBackground follow it.
        group.WithMetadata(this);
        builder.Finally(endpoint =>
        {
            EndpointRequirements requirements = new([.. endpoint.Metadata], services) { HasOwnAuthorization = false };
            attributes.ReportOverridden(pattern, () => RequirementsOfGroup(endpoint.Metadata, services));
            foreach (object item in attributes.For(requirements, read).Where(IsCopied))
                endpoint.Metadata.Add(item);
        });
        if (binder is MemberBinder members && members.Sources.OfType<UserClaimSource>().Any())
            builder.AddEndpointFilter((invocation, next) => RequireClaimsAsync(members, invocation, next));
    }

    private EndpointRequirements RequirementsOfGroup(IList<object> metadata, IServiceProvider services)
    {
        object[] own = [.. metadata.Skip(metadata.IndexOf(this) + 1)];
        return new(own, services)
        {
            HasOwnAuthorization =
                Array.Exists(own, EndpointRequirements.IsAuthorization) && !metadata.OfType<IAllowAnonymous>().Any(),
        };
    }

    // The other attributes describe or limit the command: polling must not use up its rate limit, for example.
    private static bool IsCopied(object item) =>
        ControlsAccess(item) || (item is not Attribute && !IsOfAspNetCore(item.GetType()));

    private static bool ControlsAccess(object item) =>
        EndpointRequirements.IsAuthorization(item) || item is IAllowAnonymous or IHostMetadata;

    private static bool IsOfAspNetCore(Type? type) => type is not null
        && type.Assembly != typeof(object).Assembly && (FrameworkTypes.Contain(type) || IsOfAspNetCore(type.BaseType));

    private static async ValueTask<object?> RequireClaimsAsync(
        MemberBinder binder, EndpointFilterInvocationContext invocation, EndpointFilterDelegate next)
    {
        RequestInput input = new(invocation.HttpContext, binder.Sources);
        try
        {
            foreach (UserClaimSource claim in binder.Sources.OfType<UserClaimSource>())
                await claim.ReadAsync(input).ConfigureAwait(false);
        }
        catch (BadHttpRequestException refused)
        {
            return BadRequestResult.Of(refused);
        }

        return await next(invocation).ConfigureAwait(false);
    }
}
