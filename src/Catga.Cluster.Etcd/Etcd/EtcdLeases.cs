using System.Text;
using System.Text.Json;
using Catga.Cluster.Leases;

namespace Catga.Cluster.Database.Etcd;

/// <summary>Keeps the leases in etcd, each under a separate key that begins with the name of the cluster.</summary>
internal sealed class EtcdLeases(EtcdClient etcd, string cluster, ILogger<EtcdLeases> logger) : ILeaseStore
{
    private readonly Dictionary<string, LeaseRevision> _stamps = new(StringComparer.Ordinal);
    private long _nextCheck;

    /// <summary>How many old revisions cause a warning. Three idle nodes write this many in about five days.</summary>
    public long MaxRevisions { get; init; } = 500_000;

    // The character '0' follows '/' in byte order, so the range covers exactly the keys with the prefix.
    private RangeRequest Range => new(Bytes($"{cluster}/"), Bytes($"{cluster}0"));

    public async Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken)
    {
        RangeReply reply = await etcd.ReadAsync(Range, cancellationToken).ConfigureAwait(false);
        await CheckHistoryAsync(reply.Header.Revision, cancellationToken).ConfigureAwait(false);
        List<LeaseRecord> records = [];
        foreach (KeyValue pair in reply.Kvs ?? [])
        {
            // The range of the cluster "shop" also contains the keys of "shop/europe", so compare the whole key.
            LeaseRecord record = Read(pair);
            if (!pair.Key.AsSpan().SequenceEqual(KeyOf(record.Name)))
                continue;

            _stamps[record.Name] = new LeaseRevision(record.Version, record.Holder, pair.ModRevision);
            records.Add(record);
        }

        foreach (string gone in _stamps.Keys.Except(records.Select(record => record.Name)).ToArray())
            _stamps.Remove(gone);
        return records;
    }

    public async Task<bool> TryChangeAsync(LeaseRecord? seen, LeaseRecord? next, CancellationToken cancellationToken)
    {
        string name = (seen ?? next)!.Name;

        // Etcd compares the revision in which the key was last changed. A key that does not exist has the revision 0.
        long revision = 0;
        if (seen is not null)
        {
            if (!_stamps.TryGetValue(name, out LeaseRevision? stamp)
                || (stamp.Version, stamp.Holder) != (seen.Version, seen.Holder))
            {
                return false;
            }

            revision = stamp.Revision;
        }

        byte[]? value = next is null ? null : JsonSerializer.SerializeToUtf8Bytes(next, LeaseJson.Default.LeaseRecord);
        TransactionReply reply =
            await etcd.ChangeAsync(KeyOf(name), revision, value, cancellationToken).ConfigureAwait(false);
        if (reply.Succeeded && next is not null)
            _stamps[name] = new LeaseRevision(next.Version, next.Holder, reply.Header.Revision);
        return reply.Succeeded;
    }

    // Each renewal adds a revision. Compaction affects all keys in etcd, so it is left to the operator.
    private async Task CheckHistoryAsync(long revision, CancellationToken cancellationToken)
    {
        if (revision <= MaxRevisions || revision < _nextCheck)
            return;

        _nextCheck = revision + (MaxRevisions / 10);
        try
        {
            await etcd.ReadAsync(Range with { Revision = revision - MaxRevisions }, cancellationToken)
                .ConfigureAwait(false);
            LeaseLog.HistoryGrows(logger, MaxRevisions);
        }
        catch (EtcdException refusal) when (refusal.IsCompacted)
        {
            // Old revisions are being compacted, so no warning is needed.
        }
    }

    private static LeaseRecord Read(KeyValue pair)
    {
        try
        {
            return JsonSerializer.Deserialize(pair.Value ?? [], LeaseJson.Default.LeaseRecord)
                ?? throw new JsonException();
        }
        catch (JsonException failure)
        {
            throw new InvalidOperationException(
                $"The etcd key {Encoding.UTF8.GetString(pair.Key)} is not a Catga lease. Give the cluster a name that "
                + "is not a prefix of other keys.",
                failure);
        }
    }

    private byte[] KeyOf(string name) => Bytes($"{cluster}/{name}");

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    /// <summary>The revision in which a lease was changed to this version.</summary>
    private sealed record LeaseRevision(long Version, string Holder, long Revision);
}
