using Catga.Execution;

namespace Catga.Cluster.Leadership;

/// <summary>
/// Reports commands that work on the leader, but would fail or lose a value if a follower forwarded them. A single-node
/// cluster therefore reveals the problems of a larger one.
/// </summary>
internal interface IForwardabilityValidator
{
    /// <summary>Checks a request before it runs or is sent.</summary>
    /// <returns>An error if the request would change on its way, or is too large; otherwise null.</returns>
    CatgaError? CheckRequest(object request);

    /// <summary>Checks the result of a request that ran on its sender's node.</summary>
    void CheckLocalRun<TResponse>(Type request, WrappedMessage? wrapped, CatgaResult<TResponse> result);

    /// <summary>Checks whether a handler's response would survive forwarding.</summary>
    void CheckResponse(Type request, object? response, Type declared);
}

/// <summary>A forwarder that provides a forwarding check. The limits of a custom forwarder are unknown.</summary>
internal interface IHasForwardabilityValidator
{
    IForwardabilityValidator Check { get; }
}
