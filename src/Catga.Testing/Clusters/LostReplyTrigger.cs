namespace Catga.Testing.Clusters;

/// <summary>Selects the command whose node is killed after handling it, so that its response is lost.</summary>
internal sealed class LostReplyTrigger
{
    /// <summary>The type of the command; null when no reply is lost.</summary>
    public Type? Command { get; set; }

    /// <summary>Whether any node that handles the command dies, and not only the leader.</summary>
    public bool IsOfOwner { get; set; }
}

/// <summary>Kills the leader or owner between commit and reply. The transaction is inside this behavior.</summary>
internal sealed class LostReplyBehavior<TRequest, TResponse>(
    LostReplyTrigger lost, TestCluster cluster, HostedNode here) : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
        if (lost.Command == typeof(TRequest) && result.IsSuccess
            && (lost.IsOfOwner || cluster.Leader.Node == here.Node))
        {
            lost.Command = null;
            cluster.Kill(cluster.AllNodes.First(node => node.Node == here.Node));
        }

        return result;
    }
}
