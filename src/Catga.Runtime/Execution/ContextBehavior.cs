using Catga.Cluster;
using Catga.Messaging;

namespace Catga.Execution;

/// <summary>Collects headers from the context hooks of the sender's scope, which the forwarder cannot access.</summary>
internal class ContextBehavior<TRequest, TResponse>(CommandScope commands, IServiceProvider scope)
    : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        commands.Headers = ContextHeaders.Collect(commands.Headers, scope);
        return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>Collects the headers of a request to an owner, which is forwarded earlier in its chain.</summary>
internal sealed class OwnerContextBehavior<TRequest, TResponse>(CommandScope commands, IServiceProvider scope)
    : ContextBehavior<TRequest, TResponse>(commands, scope);
