using Catga.Startup;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;

namespace Catga.AspNetCore.Protection;

/// <summary>
/// Decides which attributes of a request and of its handler become metadata of an endpoint.
/// <paramref name="hasOwnBehavior"/> says whether a behavior of the application runs, which may check them too.
/// </summary>
internal sealed class EndpointAttributeSelector(
    string request, object[] attributes, bool hasOwnBehavior, IServiceProvider services)
{
    private const string Setting = "CatgaHttpOptions.Attributes (Catga:Http:Attributes)";

    // ASP.NET Core builds an endpoint several times, so log each warning once.
    private readonly WarningDeduplicator _warnings = new();

    private EndpointAttributeMode Mode => services.GetRequiredService<IOptions<CatgaHttpOptions>>().Value.Attributes;

    /// <summary>Returns the metadata to add.</summary>
    /// <param name="requirements">The endpoint's own requirements.</param>
    /// <param name="read">Builds the request, for policies that need it as their resource.</param>
    internal IReadOnlyList<object> For(EndpointRequirements requirements, Func<HttpContext, Task<object>> read)
    {
        if (Mode is EndpointAttributeMode.Ignore or EndpointAttributeMode.Override)
            return Mode == EndpointAttributeMode.Ignore ? [] : Override(requirements);

        ReportConflicts(requirements);
        List<object> selected = [.. attributes.Where(attribute => !requirements.AreLiftedBy(attribute))];
        if (attributes.OfType<IAllowAnonymous>().Any())
            LimitAllowAnonymous(selected, requirements);
        else if (selected.Exists(EndpointRequirements.IsAuthorization))
            CompleteAuthorize(selected, requirements, read);
        return selected;
    }

    /// <summary>Reports the conventions that would win on <c>MapPost</c>, but lose on <c>MapBackground</c>.</summary>
    /// <param name="pattern">The route pattern of the command.</param>
    /// <param name="readOwn">Returns the requirements of the group that <c>MapBackground</c> returns.</param>
    internal void ReportOverridden(string pattern, Func<EndpointRequirements> readOwn)
    {
        if (Mode != EndpointAttributeMode.Override
            || !new WarningFilter(services).Allows(WarningCode.AttributeConflict))
        {
            return;
        }

        ILogger logger = services.GetRequiredService<ILogger<EndpointAttributeSelector>>();
        foreach (object attribute in attributes.Where(readOwn().AreOverriddenOnlyOnGroupBy))
        {
            string problem = $"{NameOf(attribute)} of {request} overrides a convention of {pattern}, because "
                + $"MapBackground returns a route group and {Setting} is Override. On MapPost, the convention would "
                + "apply. To enforce it, remove the attribute. Otherwise, remove the convention";
            if (_warnings.IsNew(problem))
                ProtectionLog.Attribute(logger, LogLevel.Warning, problem);
        }
    }

    private static string NameOf(object attribute) =>
        $"[{attribute.GetType().Name.Replace("Attribute", "", StringComparison.Ordinal)}]";

    private object[] Override(EndpointRequirements requirements) =>
        requirements.HasOwnAuthorization && attributes.OfType<IAllowAnonymous>().Any()
            ? Array.FindAll(
                attributes, each => each is not IAllowAnonymous && !EndpointRequirements.IsAuthorization(each))
            : attributes;

    private void ReportConflicts(EndpointRequirements requirements)
    {
        foreach (object attribute in attributes)
        {
            string name = NameOf(attribute);
            if (attribute is IAllowAnonymous && requirements is { HasOwnAuthorization: true, NeedsAuthorization: true })
            {
                Report(LogLevel.Warning,
                    $"{name} of {request} does not apply, because its endpoint has RequireAuthorization(). To allow "
                    + $"anonymous access, remove that call. Otherwise, set {Setting} to Restrict");
            }
            else if (requirements.AreLiftedBy(attribute))
            {
                Report(LogLevel.Warning,
                    $"{name} of {request} does not apply, because it would remove a protection from its endpoint. If "
                    + $"this is intended, configure it where you map the request, or set {Setting} to Override");
            }
            else if (requirements.AreChangedBy(attribute))
            {
                Report(LogLevel.Warning,
                    $"{name} of {request} can change a protection that its endpoint already has. Set {Setting} to "
                    + "Restrict if this is intended, or to Ignore if the attributes are only for your own code");
            }
        }
    }

    // The attribute only cancels [Authorize] among the other attributes, such as that of a base class.
    private void LimitAllowAnonymous(List<object> selected, EndpointRequirements requirements)
    {
        if (requirements.NeedsAuthorization)
        {
            selected.RemoveAll(EndpointRequirements.IsAuthorization);
        }
        else if (!selected.Exists(EndpointRequirements.IsAuthorization))
        {
            // It would also bypass checks that are not visible here, such as a middleware that requires an API key.
            selected.RemoveAll(attribute => attribute is IAllowAnonymous);
            Report(LogLevel.Information,
                $"[AllowAnonymous] of {request} is not added to the endpoint metadata. If your own middleware looks "
                + $"for it there, call AllowAnonymous() on the endpoint, or set {Setting} to Override");
        }
    }

    private void CompleteAuthorize(
        List<object> selected, EndpointRequirements requirements, Func<HttpContext, Task<object>> read)
    {
        IAuthorizeData[] named = [.. selected.OfType<IAuthorizeData>()];
        Task<AuthorizationPolicy?>? combined = services.GetService<IAuthorizationPolicyProvider>() is { } policies
            ? AuthorizationPolicy.CombineAsync(policies, named)
            : null;
        if (requirements.Fallback is { } fallback)
            selected.Add(KeepFallback(fallback, EndpointRequirements.IfKnown(combined)));

        const string Remedy = $"If your own code checks the attributes of all requests, set {Setting} to Ignore";
        if (combined is not { Exception: null })
        {
            Report(LogLevel.Warning,
                $"The endpoint for {request} will fail, because [Authorize] requires AddAuthorization() and a "
                + $"registered policy. {Remedy}");
        }
        else if (hasOwnBehavior)
        {
            Report(LogLevel.Information, $"[Authorize] of {request} is checked before its behaviors run. {Remedy}");
        }

        if (hasOwnBehavior && Array.Exists(named, each => !string.IsNullOrEmpty(each.Policy)))
            selected.Add(new RequestAsResource(requirements, read));
    }

    // ASP.NET Core drops the fallback policy for an endpoint with any [Authorize], even a weaker one.
    private AuthorizationPolicy KeepFallback(AuthorizationPolicy fallback, AuthorizationPolicy? own)
    {
        bool isImplied =
            fallback is { Requirements: [DenyAnonymousAuthorizationRequirement], AuthenticationSchemes: [] }
            && own?.Requirements.Any(RequestAsResource.IsAboutUser) is true;
        if (!isImplied)
        {
            Report(LogLevel.Warning,
                $"The endpoint for {request} enforces both its [Authorize] attribute and the fallback policy. If the "
                + $"attribute is enough, call RequireAuthorization() on the endpoint, or set {Setting} to Override");
        }

        // Each additional scheme would be another way to authenticate.
        return own is { AuthenticationSchemes.Count: > 0 } ? new(fallback.Requirements, []) : fallback;
    }

    private void Report(LogLevel level, string problem)
    {
        ILogger logger = services.GetRequiredService<ILogger<EndpointAttributeSelector>>();
        if (Mode == EndpointAttributeMode.Default && _warnings.IsNew(problem)
            && new WarningFilter(services).Allows(WarningCode.AttributeConflict))
        {
            ProtectionLog.Attribute(logger, level, problem);
        }
    }
}

/// <summary>Event IDs 1950 to 1999.</summary>
internal static partial class ProtectionLog
{
    [LoggerMessage(EventId = 1950, Message = "CATGA1950: {Problem}")]
    internal static partial void Attribute(ILogger logger, LogLevel level, string problem);

    [LoggerMessage(EventId = 1951, Level = LogLevel.Debug,
        Message = "An authorization policy could not be evaluated with the request as its resource, so access is still "
            + "denied")]
    internal static partial void NoResource(ILogger logger, Exception exception);
}
