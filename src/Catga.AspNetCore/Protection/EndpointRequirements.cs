using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.AspNetCore.RateLimiting;

namespace Catga.AspNetCore.Protection;

/// <summary>The access requirements of an endpoint and its groups, without request and handler attributes.</summary>
internal sealed class EndpointRequirements(IReadOnlyList<object> metadata, IServiceProvider services)
{
    /// <summary>The fallback policy, if it protects the endpoint.</summary>
    internal AuthorizationPolicy? Fallback => Has<IAllowAnonymous>() || metadata.Any(IsAuthorization)
        ? null
        : IfKnown(services.GetService<IAuthorizationPolicyProvider>()?.GetFallbackPolicyAsync())
            ?? OptionsOf<AuthorizationOptions>().FallbackPolicy;

    /// <summary>Whether the endpoint itself requires authorization, and not only a group around it.</summary>
    internal required bool HasOwnAuthorization { get; init; }

    internal bool NeedsAuthorization =>
        !Has<IAllowAnonymous>() && (metadata.Any(IsAuthorization) || Fallback is not null);

    /// <summary>Returns a policy that is available synchronously. Building an endpoint cannot await.</summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The task has completed.")]
    internal static AuthorizationPolicy? IfKnown(Task<AuthorizationPolicy?>? search) =>
        search is { IsCompletedSuccessfully: true, Result: var policy } ? policy : null;

    internal static bool IsAuthorization(object item) =>
        item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData;

    /// <summary>Whether an attribute would let a request through that the endpoint rejects.</summary>
    internal bool AreLiftedBy(object attribute) => attribute switch
    {
        IAllowAnonymous => NeedsAuthorization,
        DisableRateLimitingAttribute => !Has<DisableRateLimitingAttribute>()
            && (Has<EnableRateLimitingAttribute>() || OptionsOf<RateLimiterOptions>().GlobalLimiter is not null),
        DisableRequestTimeoutAttribute => !Has<DisableRequestTimeoutAttribute>()
            && (Has<RequestTimeoutAttribute>() || Has<RequestTimeoutPolicy>()),
        IAntiforgeryMetadata { RequiresValidation: false } =>
            Last<IAntiforgeryMetadata>() is { RequiresValidation: true },
        IRequestSizeLimitMetadata size =>
            (size.MaxRequestBodySize ?? long.MaxValue) > Last<IRequestSizeLimitMetadata>()?.MaxRequestBodySize,
        IEnableCorsAttribute cors => Last<ICorsMetadata>() is { } other
            && !(other is IEnableCorsAttribute named && named.PolicyName == cors.PolicyName),
        IHostMetadata host => Last<IHostMetadata>() is { Hosts: { Count: > 0 } allowed }
            && (host.Hosts.Count == 0 || host.Hosts.Except(allowed, StringComparer.OrdinalIgnoreCase).Any()),
        _ => false,
    };

    /// <summary>Whether an attribute changes a requirement, and only the application knows which is stricter.</summary>
    internal bool AreChangedBy(object attribute) => attribute switch
    {
        EnableRateLimitingAttribute limit =>
            Last<EnableRateLimitingAttribute>() is { } other && other.PolicyName != limit.PolicyName,
        IAuthorizeData { AuthenticationSchemes.Length: > 0 } => NeedsAuthorization,
        _ => false,
    };

    /// <summary>Whether an attribute overrides these requirements on a group, but would not on an endpoint.</summary>
    internal bool AreOverriddenOnlyOnGroupBy(object attribute) => attribute switch
    {
        IAllowAnonymous => HasOwnAuthorization,
        EnableRateLimitingAttribute => AreChangedBy(attribute),

        // ASP.NET Core applies these two attributes regardless of their position in the metadata.
        DisableRateLimitingAttribute or DisableRequestTimeoutAttribute => false,
        _ => AreLiftedBy(attribute),
    };

    internal async Task<IAuthorizationRequirement[]> FindRequirementsAsync(IAuthorizationPolicyProvider policies)
    {
        AuthorizationPolicy? policy = await AuthorizationPolicy
            .CombineAsync(policies, metadata.OfType<IAuthorizeData>(), metadata.OfType<AuthorizationPolicy>())
            .ConfigureAwait(false);
        return
        [
            .. policy?.Requirements ?? [],
            .. metadata.OfType<IAuthorizationRequirementData>().SelectMany(each => each.GetRequirements()),
        ];
    }

    private bool Has<T>() => metadata.OfType<T>().Any();

    private T? Last<T>() => metadata.OfType<T>().LastOrDefault();

    private TOptions OptionsOf<TOptions>()
        where TOptions : class => services.GetRequiredService<IOptions<TOptions>>().Value;
}
