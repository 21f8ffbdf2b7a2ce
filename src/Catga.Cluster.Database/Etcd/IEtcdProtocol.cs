namespace Catga.Cluster.Database.Etcd;

/// <summary>The three calls of etcd that the leases need. A refusal is an <see cref="EtcdException"/>.</summary>
internal interface IEtcdProtocol
{
    /// <summary>Returns a token for a user.</summary>
    Task<string> AuthenticateAsync(EtcdCall call, string user, string password);

    /// <summary>Reads the keys from the first one up to the end, as they were in a revision; 0 for now.</summary>
    Task<RangeReply> ReadAsync(EtcdCall call, RangeRequest range);

    /// <summary>Writes a key, or deletes it for null, if it was last changed in the given revision.</summary>
    Task<TransactionReply> ChangeAsync(EtcdCall call, byte[] key, long revision, byte[]? value);
}

/// <summary>Where one request goes, and who sends it.</summary>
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

/// <summary>Says why etcd has refused a request.</summary>
/// <param name="code">The status code of gRPC, which the interface for JSON also uses; 0 if there is none.</param>
/// <param name="reason">What etcd says.</param>
internal sealed class EtcdException(int code, string reason) : IOException(reason)
{
    /// <summary>Whether a new token can help. Etcd also refuses one when its users have changed.</summary>
    public bool NeedsNewToken => code is 3 or 16;

    /// <summary>Whether a password was sent to an etcd that has no users yet.</summary>
    public bool HasNoUsers => Message.Contains("authentication is not enabled", StringComparison.Ordinal);

    /// <summary>Whether the revision is no longer kept.</summary>
    public bool IsCompacted => code == 11;
}
