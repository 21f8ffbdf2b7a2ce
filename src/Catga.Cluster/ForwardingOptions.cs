namespace Catga.Cluster;

/// <summary>Options for commands that are sent to the leader, in the section <c>Cluster:Forwarding</c>.</summary>
public sealed class ForwardingOptions
{
    /// <summary>
    /// The name of the <see cref="HttpClient"/> that sends commands to other nodes. To configure it, for example for
    /// certificates, call <c>AddHttpClient(ForwardingOptions.HttpClientName)</c> after <c>AddCatgaCluster</c>.
    /// </summary>
    public const string HttpClientName = "Catga.Cluster";

    /// <summary>
    /// How long a forwarded command may take, including the wait for a leader and all attempts. Reads of the replicated
    /// store wait for a leader for the same time.
    /// </summary>
    /// <value>More than zero, at most one day. Default: 10 s.</value>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long one attempt may take. If the command still runs, the next attempt waits for the same answer.
    /// </summary>
    /// <value>More than zero, at most <see cref="Timeout"/>. Default: 3 s.</value>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How often a command is sent again if that is safe. A much lower number than the default may not be enough for an
    /// election, because during an election each attempt fails quickly. With a new leader, the count starts again.
    /// </summary>
    /// <value>0 to 100. Default: 30. With the default delays, <see cref="Timeout"/> ends the attempts earlier.</value>
    public int MaxRetries { get; set; } = 30;

    /// <summary>
    /// The wait before the second attempt. It doubles with each attempt and varies randomly. A new leader ends it.
    /// </summary>
    /// <value>More than zero, at most one hour. Default: 25 ms.</value>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromMilliseconds(25);

    /// <summary>How many requests of this node may wait for a leader. Further requests are refused.</summary>
    /// <value>0 or more. Default: 1,000.</value>
    public int MaxWaitingForLeader { get; set; } = 1_000;

    /// <summary>How many forwarded requests the leader runs at the same time. Further requests are refused.</summary>
    /// <value>At least 1. Default: 1,000.</value>
    public int MaxConcurrentRequests { get; set; } = 1_000;

    /// <summary>The largest request that the leader accepts from another node.</summary>
    /// <value>1 KiB to 1 GiB, in bytes. Default: 1 MiB.</value>
    public int MaxRequestBytes { get; set; } = 1024 * 1024;

    /// <summary>The largest answer that a node accepts from the leader.</summary>
    /// <value>1 KiB to 1 GiB, in bytes. Default: 16 MiB.</value>
    public int MaxReplyBytes { get; set; } = 16 * 1024 * 1024;

    /// <summary>How long the leader remembers its answers, in case a command is sent again.</summary>
    /// <value>More than <see cref="Timeout"/>, at most two days. Default: 2 minutes.</value>
    public TimeSpan ReplyWindow { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>How many answers the leader remembers. The oldest ones are removed first.</summary>
    /// <value>At least 1. Default: 100,000.</value>
    public int MaxRecordedReplies { get; set; } = 100_000;

    /// <summary>The total size of all remembered answers. The oldest ones are removed first.</summary>
    /// <value>At least 1 KiB, in bytes. Default: 64 MiB.</value>
    public long MaxRecordedBytes { get; set; } = 64L * 1024 * 1024;

    /// <summary>
    /// Whether the authenticated user travels with a command, so that <c>IHttpContextAccessor</c> gives the same user
    /// on the leader.
    /// </summary>
    /// <value>Default: true. When false, every command is handled on the leader for an anonymous user.</value>
    public bool SendsUser { get; set; } = true;

    /// <summary>
    /// The types of further claims that travel with a command, such as <c>tenant</c>. The user's name, id and roles
    /// always do.
    /// </summary>
    /// <value>Default: none.</value>
    public IReadOnlyList<string> UserClaims { get; set; } = [];
}
