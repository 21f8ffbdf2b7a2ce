using Catga.AspNetCore.Binding;
using Catga.AspNetCore.Description;
using Catga.AspNetCore.Protection;
using Catga.Startup;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Routing.Patterns;
using JsonOptions = Microsoft.AspNetCore.Http.Json.JsonOptions;

namespace Catga.AspNetCore;

/// <summary>Receives the HTTP requests of one endpoint, and sends them to the handler.</summary>
internal sealed class RequestEndpoint<TRequest>
    where TRequest : notnull
{
    private readonly string _method;
    private readonly RoutePattern _pattern;
    private readonly Func<TRequest, HttpContext, TRequest>? _prepare;
    private readonly IEndpointRouteBuilder _endpoints;
    private readonly bool _throwsOnBadRequest;

    // ASP.NET Core and its filters read the parameters of the endpoint from this function. It must belong to a
    // compiler-generated class, because the OpenAPI document groups endpoints by the class of their functions.
    private readonly Func<TRequest, HttpContext, Task<IResult>> _send;
    private IdempotencyKeyBinder? _keyBinder;

    internal RequestEndpoint(
        IEndpointRouteBuilder endpoints, string method, RoutePattern pattern,
        Func<TRequest, HttpContext, TRequest>? prepare)
    {
        _endpoints = endpoints;
        _throwsOnBadRequest = OptionsOf<RouteHandlerOptions>().ThrowOnBadRequest;
        _method = method;
        _pattern = pattern;
        _prepare = prepare;
        RequestEndpoint<TRequest> endpoint = this;
        _send = (request, context) => endpoint.SendAsync(request, context);
    }

    internal required EndpointResponder<TRequest> Responder { get; init; }

    /// <summary>The attributes of the request and of its handler.</summary>
    internal required EndpointAttributeSelector Attributes { get; init; }

    /// <summary>Whether the request is a command that gets its id from the idempotency key.</summary>
    internal required bool TakesKey { get; init; }

    /// <summary>Whether the request can be forwarded to the leader or to an owner.</summary>
    internal required bool IsForwarded { get; init; }

    /// <summary>Adds the endpoint to the application or to a group.</summary>
    /// <exception cref="InvalidOperationException">A member of the request has no source.</exception>
    internal IEndpointConventionBuilder Map()
    {
        IServiceProvider services = _endpoints.ServiceProvider;
        BindingPlan plan = new(
            _send.Method.GetParameters()[0], services, isCompletedLater: _prepare is not null, TakesKey)
        {
            Method = _method,
            HasOwnParameters = _pattern.Parameters.Count > 0,
        };

        // The groups around the endpoint are not known yet. What they cannot change is checked now.
        RequestBinder binder = plan.CreateBinder(pattern: null);
        plan.RefuseIgnoredMembers(binder);
        WarnOfLostMembers(binder);
        plan.RefuseUnreadClaims(binder);

        // No group is around the application itself, and ASP.NET Core may build the endpoint only for a request.
        if (_endpoints is WebApplication)
            plan.RefuseOpenMembers(plan.CreateBinder(_pattern));
        if (Responder.Result is not null)
            new RequestScopedMemberCheck(typeof(TRequest), services)
                .Check(binder, isCompletedLater: _prepare is not null);
        Responder.Result?.Protect(Attributes, binder, services);
        if (TakesKey)
            _keyBinder = new(typeof(TRequest), plan.Shape, services);

        IEndpointConventionBuilder builder = _endpoints.MapMethods(
            _pattern.RawText ?? "", [_method], static context =>
                context.GetEndpoint()!.Metadata.GetRequiredMetadata<EndpointRequestPipeline>().InvokeAsync(context));
        return new RouteHandlerBuilder([new DeferredConventions(builder, _send.Method, (endpoint, own, filters) =>
            Complete(endpoint, own, plan, filters))]);
    }

    /// <summary>Plans the binding for the whole pattern, and puts the filters around the handler.</summary>
    private IEnumerable<object> Complete(
        RouteEndpointBuilder endpoint, object[] own, BindingPlan plan,
        IReadOnlyList<Func<EndpointFilterFactoryContext, EndpointFilterDelegate, EndpointFilterDelegate>> filters)
    {
        RequestBinder binder = plan.CreateBinder(endpoint.RoutePattern);
        plan.RefuseOpenMembers(binder);
        WarnOfLostMembers(binder);
        EndpointFilterFactoryContext context = new()
        {
            MethodInfo = _send.Method,
            ApplicationServices = endpoint.ApplicationServices,
        };
        EndpointFilterDelegate send = async invocation =>
            await _send(invocation.GetArgument<TRequest>(0), invocation.HttpContext).ConfigureAwait(false);
        foreach (var filter in filters.Reverse())
            send = filter(context, send);

        object[] protection = [.. ProtectionOf(endpoint, binder)];
        EndpointRequirements requirements = new([.. endpoint.Metadata, .. protection], _endpoints.ServiceProvider)
        {
            HasOwnAuthorization = Array.Exists(own, EndpointRequirements.IsAuthorization),
        };
        CatgaHttpOptions http = OptionsOf<CatgaHttpOptions>();
        return
        [
            new EndpointRequestPipeline(
                binder,
                (request, received) =>
                    send(EndpointFilterInvocationContext.Create(received, (TRequest)request, received)),
                _throwsOnBadRequest) { Request = typeof(TRequest) },
            .. protection,
            .. EndpointDescription.DescribeInput(
                typeof(TRequest), binder, endpoint.RoutePattern, OptionsOf<JsonOptions>().SerializerOptions),
            .. EndpointDescription.DescribeKey(
                typeof(TRequest), binder, http.IdempotencyHeader, _keyBinder is { TakesKey: true }),
            Responder.Description,
            .. EndpointDescription.DescribeErrors(http.CommonStatuses),
            .. Attributes.For(requirements, received => ReadAsync(binder, received)),
        ];
    }

    /// <summary>Warns about the members that this endpoint can set, but that the JSON of the request omits.</summary>
    private void WarnOfLostMembers(RequestBinder binder)
    {
        bool isEnqueued = Responder.Result is not null;
        if (!isEnqueued && !IsForwarded)
            return;

        foreach (string lost in UnserializedMemberDetector.DescribeLost(typeof(TRequest), IsSet))
            _endpoints.ServiceProvider.GetService<RuntimeWarnings>()?.Warn(WarningCode.MemberLost, lost);

        // The identity of a forwarded command travels beside its JSON.
        bool IsSet(string member) => (isEnqueued || !RequestMember.IsOfIdentity(typeof(TRequest), member))
            && (_prepare is not null || (binder is MemberBinder members && members.Sources
                .Where(source => source is TextSource or { Location: ValueLocation.Form or ValueLocation.WholeBody })
                .Any(source => source.Member.Name.Equals(member, StringComparison.OrdinalIgnoreCase))));
    }

    /// <summary>Blocks cross-site form posts to the endpoint, unless the application allows them.</summary>
    private static IEnumerable<object> ProtectionOf(EndpointBuilder endpoint, RequestBinder binder) =>
        binder is MemberBinder { ReadsForm: true } && !endpoint.Metadata.OfType<IAntiforgeryMetadata>().Any()
            ? [new RequireAntiforgeryTokenAttribute()]
            : [];

    private async Task<object> ReadAsync(RequestBinder binder, HttpContext context)
    {
        var request = (TRequest)(await binder.BindAsync(context).ConfigureAwait(false)).Request;
        return _prepare is null ? request : _prepare(request, context);
    }

    private async Task<IResult> SendAsync(TRequest request, HttpContext context)
    {
        Guid? bound = _keyBinder is null ? null : (request as IIdentified)?.MessageId;
        TRequest prepared;
        try
        {
            prepared = _prepare is null ? request : _prepare(request, context);
        }
        catch (CatgaException refused) when (!_throwsOnBadRequest)
        {
            return refused.Error.ToHttpResult();
        }

        if (MissingMemberTracker.Find(context, prepared) is { } error)
            throw BindingErrorFactory.Of(error);
        if (!await RequestAsResource.StillAcceptsAsync(context, prepared).ConfigureAwait(false))
            return TypedResults.StatusCode(StatusCodes.Status403Forbidden);

        if (_keyBinder is not null)
            prepared = (TRequest)_keyBinder.Complete(prepared, bound, context);

        return await Responder.SendAsync(prepared, context).ConfigureAwait(false);
    }

    private TOptions OptionsOf<TOptions>()
        where TOptions : class => _endpoints.ServiceProvider.GetRequiredService<IOptions<TOptions>>().Value;
}
