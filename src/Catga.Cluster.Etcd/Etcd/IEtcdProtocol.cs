namespace Catga.Cluster.Database.Etcd;

/// <summary>The three etcd calls that leases need. A rejected call throws <see cref="EtcdException"/>.</summary>
internal interface IEtcdProtocol
{
    /// <summary>Returns a token for a user.</summary>
    Task<string> AuthenticateAsync(EtcdCall call, string user, string password);

    /// <summary>Reads a range of keys as of the given revision. Revision 0 means the latest.</summary>
    Task<RangeReply> ReadAsync(EtcdCall call, RangeRequest range);

    /// <summary>Writes a key, or deletes it for a null value, if it last changed in the given revision.</summary>
    Task<TransactionReply> ChangeAsync(EtcdCall call, byte[] key, long revision, byte[]? value);
}

/// <summary>The HTTP client, etcd member and authentication token for one request.</summary>
internal sealed record EtcdCall(HttpClient Client, Uri Member, string? Token, CancellationToken Cancelled);

internal sealed record RangeRequest(byte[] Key, byte[] RangeEnd, long Revision = 0);

internal sealed record RangeReply(ReplyHeader Header)
{
    public KeyValue[]? Kvs { get; init; }
}

internal sealed record KeyValue(byte[] Key, byte[]? Value, long ModRevision);

internal sealed record TransactionReply(ReplyHeader Header)
{
    public bool Succeeded { get; init; }
}

internal sealed record ReplyHeader(long Revision);

/// <summary>The exception that is thrown when etcd rejects a request.</summary>
/// <param name="code">The gRPC status code, which the JSON gateway also uses; 0 if there is none.</param>
/// <param name="reason">The error message from etcd.</param>
internal sealed class EtcdException(int code, string reason) : IOException(reason)
{
    /// <summary>Whether a new token may fix the error. Etcd also rejects tokens after its users change.</summary>
    public bool NeedsNewToken => code is 3 or 16;

    /// <summary>Whether a password was sent to an etcd that has no users yet.</summary>
    public bool HasNoUsers => Message.Contains("authentication is not enabled", StringComparison.Ordinal);

    /// <summary>Whether the revision is no longer kept.</summary>
    public bool IsCompacted => code == 11;
}
