using Catga.Cluster;
using Catga.Cluster.Leadership;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Jobs.Operating;

/// <summary>Forwards a request to the leader, if there is a cluster. A store rejection becomes the result.</summary>
internal sealed class OnJobNodeBehavior<TRequest, TResponse>(IServiceProvider services)
    : IPipelineBehavior<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    private readonly ForwardToLeaderBehavior<TRequest, TResponse>? _cluster =
        services.GetService<ClusterGate>() is { } gate ? new(gate) : null;

    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        _cluster is not null
            ? _cluster.HandleAsync(request, new InStore<TNext>(next, services), cancellationToken)
            : next.InvokeAsync(request, cancellationToken);

    private readonly struct InStore<TNext>(TNext next, IServiceProvider services) : INext<TRequest, TResponse>
        where TNext : struct, INext<TRequest, TResponse>
    {
        public async ValueTask<CatgaResult<TResponse>> InvokeAsync(
            TRequest request, CancellationToken cancellationToken)
        {
            try
            {
                return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure)
                when (services.GetRequiredService<IRunStore>().FindRefusal(failure) is { } refusal)
            {
                return refusal;
            }
        }
    }
}
