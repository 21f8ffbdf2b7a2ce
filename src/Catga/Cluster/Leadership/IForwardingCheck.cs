namespace Catga.Cluster.Leadership;

/// <summary>
/// Names the commands that work on the leader, and would fail or lose a value if a follower sent them. So a single
/// node already tells what three would do.
/// </summary>
internal interface IForwardingCheck
{
    /// <summary>Looks at a request before it runs or is sent.</summary>
    /// <returns>An error if the request would lose a value and asks to be refused then; otherwise null.</returns>
    CatgaError? CheckRequest(object request);

    /// <summary>Looks at the result of a request that has run on the node of its sender.</summary>
    void CheckLocalRun<TResponse>(Type request, CatgaResult<TResponse> result, TimeSpan duration);
}

/// <summary>A forwarder that knows its own limits. Those of an application's forwarder are not known.</summary>
internal interface IHasForwardingCheck
{
    IForwardingCheck Check { get; }
}
