using Catga.Inbox;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http.Features.Authentication;

namespace Catga.AspNetCore;

/// <summary>Finds the user of the current HTTP request. The cluster package compiles this file too.</summary>
internal sealed class RequestUser(IHttpContextAccessor http, IOptions<AuthenticationOptions> authentication)
    : IRequestUser
{
    // In an application with users, all anonymous clients count as one more user.
    private readonly ulong _anonymous = authentication.Value.Schemes.Any() ? Requester.Anonymous : 0;

    // A request can send several commands concurrently, and HttpContext.User is not thread-safe.
    public ulong? Hash => http.HttpContext is not { } request ? null
        : request.Features.Get<IHttpAuthenticationFeature>()?.User is { } user
            && UserIdentity.Describe(user) is { } text
            ? Requester.Hash(text)
            : _anonymous;
}
