namespace Catga.Cluster;

/// <summary>Options for <c>UseLeaderRedirect</c>.</summary>
public sealed class LeaderRedirectOptions
{
    /// <summary>The address at which clients reach the leader, such as <c>https://node1.example.com</c>.</summary>
    /// <value>
    /// Default: the leader's <see cref="ClusterMember.PublicAddressKey"/> metadata value or, if that is not set, the
    /// address that the other nodes use.
    /// </value>
    public Func<ClusterMember, string> PublicAddress { get; set; } = static leader =>
        leader.Metadata.GetValueOrDefault(ClusterMember.PublicAddressKey) ?? leader.Endpoint;

    /// <summary>The delegate that responds to a request that another node must handle.</summary>
    /// <value>
    /// The delegate receives the request and its URL on the leader. Default: responds with status code 307 and the URL
    /// in the <c>Location</c> header.
    /// </value>
    public Func<HttpContext, Uri, Task> Answer { get; set; } = static (context, url) =>
    {
        context.Response.StatusCode = StatusCodes.Status307TemporaryRedirect;
        context.Response.Headers.Location = url.AbsoluteUri;
        return Task.CompletedTask;
    };
}
