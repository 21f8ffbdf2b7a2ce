using System.Security.Claims;
using Catga.Cluster;
using Catga.Inbox;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http.Features.Authentication;

namespace Catga.AspNetCore;

/// <summary>Tells the inbox which user has sent the idempotency key of an HTTP request.</summary>
internal sealed class HttpIdempotencyKeyOwner : IdempotencyKeyOwner
{
    private Lazy<string?>? _name;

    internal override string? Name => _name?.Value;

    /// <summary>Whether the application has read a key of the request.</summary>
    internal bool IsRead => _name is not null;

    /// <summary>Makes the owner visible to commands until the caller's async method returns.</summary>
    internal static HttpIdempotencyKeyOwner Enter(HttpContext context)
    {
        HttpIdempotencyKeyOwner owner = context.Features.Get<HttpIdempotencyKeyOwner>() ?? new();
        context.Features.Set(owner);
        if (Find<CommandScope>(context) is { } commands && commands.Context.IdempotencyKeyOwner != owner)
            commands.Context = commands.Context with { IdempotencyKeyOwner = owner };
        return owner;
    }

    /// <summary>Enters before the application runs, which may read the key in its own async method.</summary>
    internal static void EnterIfGiven(HttpContext context)
    {
        if (IdempotencyKey.IsIn(context))
            Enter(context);
    }

    /// <summary>Assigns a key to the user of the request.</summary>
    internal void Take(Guid id, HttpContext context)
    {
        // All anonymous clients count as one user, whose stored replies must not reach authenticated users.
        string? anonymous = Find<IOptions<AuthenticationOptions>>(context)?.Value.Schemes.Any() == true ? "" : null;

        // A middleware can read the key before the authentication, which then puts its user into this feature.
        ClaimsPrincipal now = context.User;
        IHttpAuthenticationFeature? later = context.Features.Get<IHttpAuthenticationFeature>();
        _name = new(
            () => (UserIdentity.Describe(later?.User ?? now) ?? anonymous) is { } user ? NameOf(id, user) : null);
    }

    // A context that a test has created has no services, so check for null.
    private static T? Find<T>(HttpContext context)
        where T : class => ((IServiceProvider?)context.RequestServices)?.GetService<T>();
}
