using System.ComponentModel;

namespace Catga.Cluster;

/// <summary>Decides whether a request runs on this node or on the leader, and runs it.</summary>
/// <remarks>The behaviors behind the cluster attributes use this service. Application code does not need it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IClusterGate
{
    /// <summary>
    /// Passes a request on if it was admitted before. Otherwise, the leader has to handle it.
    /// <paramref name="canForward"/> says whether another node can handle the request if this one does not lead.
    /// </summary>
    internal ValueTask<CatgaResult<TResponse>> HandleAsync<TRequest, TResponse, TNext>(
        TRequest request, TNext next, bool canForward, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
        where TNext : struct, INext<TRequest, TResponse>;

    /// <summary>Throws an exception that identifies the missing registration call.</summary>
    internal static IClusterGate Missing(string attribute) => throw new InvalidOperationException(
        $"A handler uses [{attribute}], but the application does not call AddCatgaCluster(). Add this call where you "
        + "register the services.");
}
