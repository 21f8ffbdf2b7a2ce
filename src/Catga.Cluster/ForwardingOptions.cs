namespace Catga.Cluster;

/// <summary>
/// Options for commands that are forwarded to the leader, from the <c>Cluster:Forwarding</c> section.
/// </summary>
public sealed class ForwardingOptions
{
    /// <summary>
    /// The name of the <see cref="HttpClient"/> that sends commands to other nodes. To configure it, for example for
    /// certificates, call <c>AddHttpClient(ForwardingOptions.HttpClientName)</c> after <c>AddCatgaCluster</c>.
    /// </summary>
    public const string HttpClientName = "Catga.Cluster";

    /// <summary>
    /// How long a command can wait until a leader accepts it. An accepted command has as much time as on the leader.
    /// This timeout also limits commands for the owner of a key, and how long store reads wait for a leader.
    /// </summary>
    /// <value>Greater than zero, up to one day. Default: 10 s.</value>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long an attempt waits without any response. If the command is running, the next attempt gets its result.
    /// </summary>
    /// <value>Greater than zero, up to <see cref="Timeout"/>. Default: 3 s.</value>
    public TimeSpan AttemptTimeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The maximum number of retries for a command that is safe to resend. A value far below the default may not
    /// outlast an election, during which each attempt fails quickly. The count resets when a new leader is elected.
    /// </summary>
    /// <value>0 to 100. Default: 30. With the default delays, <see cref="Timeout"/> expires first.</value>
    public int MaxRetries { get; set; } = 30;

    /// <summary>
    /// The delay before the first retry. It doubles with each attempt and includes jitter. The delay ends early when a
    /// new leader is elected.
    /// </summary>
    /// <value>Greater than zero, up to one hour. Default: 25 ms.</value>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromMilliseconds(25);

    /// <summary>
    /// The maximum number of requests on this node that can wait for a leader. Additional requests are rejected.
    /// </summary>
    /// <value>0 or more. Default: 1,000.</value>
    public int MaxWaitingForLeader { get; set; } = 1_000;

    /// <summary>
    /// The maximum number of forwarded requests that the leader runs concurrently. Additional requests wait.
    /// </summary>
    /// <value>At least 1. Default: 1,000.</value>
    public int MaxConcurrentRequests { get; set; } = 1_000;

    /// <summary>The maximum size of a command that can be forwarded, on every node. Text counts as UTF-8.</summary>
    /// <value>1 KiB to 1 GiB, in bytes. Default: 32 MiB, which is more than Kestrel accepts by default.</value>
    public int MaxRequestBytes { get; set; } = 32 * 1024 * 1024;

    /// <summary>The maximum size of a response that a node accepts from the leader.</summary>
    /// <value>1 KiB to 1 GiB, in bytes. Default: 256 MiB.</value>
    public int MaxReplyBytes { get; set; } = 256 * 1024 * 1024;

    /// <summary>How long the leader retains a reply in case the command is resent.</summary>
    /// <value>More than <see cref="Timeout"/>, at most two days. Default: 2 minutes.</value>
    public TimeSpan ReplyWindow { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>The maximum number of replies that the leader retains. The oldest are removed first.</summary>
    /// <value>At least 1. Default: 100,000.</value>
    public int MaxRecordedReplies { get; set; } = 100_000;

    /// <summary>The maximum total size of the retained replies. The oldest are removed first.</summary>
    /// <value>At least 1 KiB, in bytes. Default: 64 MiB, or an eighth of the memory if that is less.</value>
    public long MaxRecordedBytes { get; set; } = long.Min(64L * 1024 * 1024, MemoryBudget.OfForwarding);

    /// <summary>
    /// Whether the authenticated user is forwarded with a command, so that <c>IHttpContextAccessor</c> returns the same
    /// user on the leader.
    /// </summary>
    /// <value>Default: true. If false, the leader handles every command as an anonymous user.</value>
    public bool SendsUser { get; set; } = true;

    /// <summary>
    /// Limits the claims that are forwarded with a command to these types. The user's name, ID and roles are always
    /// included.
    /// </summary>
    /// <value>Default: none, so all claims are forwarded.</value>
    public IReadOnlyList<string> UserClaims { get; set; } = [];

    /// <summary>
    /// How long a request that <c>UseLeaderProxy</c> passes to the leader can be idle, for example because the leader
    /// is frozen. The client then receives status 504, or its connection is closed. This includes WebSockets.
    /// </summary>
    /// <value>Greater than zero, up to one day. Default: 100 s.</value>
    public TimeSpan ProxyTimeout { get; set; } = TimeSpan.FromSeconds(100);

    /// <summary>The longest delay between two attempts.</summary>
    internal TimeSpan MaxRetryDelay => RetryDelay * 20;
}
