using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;

namespace Catga.Dashboard;

/// <summary>A policy for the endpoints that change something. The authorization middleware enforces it.</summary>
internal sealed class WriteAuthorizationPolicy(string name)
{
    private readonly AuthorizeAttribute _attribute = new(name);

    public static bool IsReading(string method) => HttpMethods.IsGet(method) || HttpMethods.IsHead(method);

    /// <summary>Returns whether the page should show its buttons to the user of a request.</summary>
    public static async Task<bool> AllowsAsync(HttpContext context)
    {
        if (context.GetEndpoint()?.Metadata.GetOrderedMetadata<WriteAuthorizationPolicy>() is not { Count: > 0 } all)
            return true;

        AuthorizationPolicy policy = (await AuthorizationPolicy.CombineAsync(
            context.RequestServices.GetRequiredService<IAuthorizationPolicyProvider>(),
            all.Select(each => each._attribute)).ConfigureAwait(false))!;
        IPolicyEvaluator evaluator = context.RequestServices.GetRequiredService<IPolicyEvaluator>();
        AuthenticateResult user = await evaluator.AuthenticateAsync(policy, context).ConfigureAwait(false);
        return (await evaluator.AuthorizeAsync(policy, user, context, context).ConfigureAwait(false)).Succeeded;
    }

    public void Apply(EndpointBuilder endpoint)
    {
        bool onlyReads = endpoint.Metadata.OfType<IHttpMethodMetadata>().LastOrDefault()?.HttpMethods
            is { Count: > 0 } methods && methods.All(IsReading);
        endpoint.Metadata.Add(onlyReads ? this : _attribute);
    }
}
