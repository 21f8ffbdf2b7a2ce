using System.Text.Json;
using Catga.Cluster.Leases;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;

namespace Catga.Cluster.Database.Etcd;

/// <summary>Keeps the leases in etcd, each under a separate key that begins with the name of the cluster.</summary>
internal sealed class EtcdLeases(EtcdClient etcd, string cluster, ILogger<EtcdLeases> logger) : ILeaseStore
{
    private readonly Dictionary<string, LeaseRevision> _stamps = new(StringComparer.Ordinal);

    /// <summary>For how many renewals etcd keeps its history at least. An idle leader needs a day for them.</summary>
    public long KeptRenewals { get; init; } = 50_000;

    private EtcdHistory History => field ??= new(etcd, KeyOf(LeaseRecord.Leader), KeptRenewals, logger);

    public async Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken)
    {
        // The character '0' follows '/' in byte order, so the range covers exactly the keys with the prefix.
        RangeRequest range = new() { Key = KeyOf(""), RangeEnd = ByteString.CopyFromUtf8($"{cluster}0") };
        RangeResponse reply = (await etcd.ReadAsync(range, cancellationToken).ConfigureAwait(false))!;
        await History.LimitAsync(reply, cancellationToken).ConfigureAwait(false);
        List<LeaseRecord> records = [];
        foreach (KeyValue pair in reply.Kvs)
        {
            // The range of the cluster "shop" also contains the keys of "shop/europe", so compare the whole key.
            LeaseRecord record = Read(pair);
            if (pair.Key != KeyOf(record.Name))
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

        ByteString key = KeyOf(name);
        RequestOp change = next is null
            ? new() { RequestDeleteRange = new() { Key = key } }
            : new() { RequestPut = new() { Key = key, Value = Write(next) } };
        TxnRequest request = new()
        {
            Compare = { new Compare { Target = Compare.Types.CompareTarget.Mod, Key = key, ModRevision = revision } },
            Success = { change },
        };
        TxnResponse reply = await etcd.ChangeAsync(request, cancellationToken).ConfigureAwait(false);
        if (reply.Succeeded && next is not null)
            _stamps[name] = new LeaseRevision(next.Version, next.Holder, reply.Header.Revision);
        return reply.Succeeded;
    }

    private static ByteString Write(LeaseRecord record) =>
        ByteString.CopyFrom(JsonSerializer.SerializeToUtf8Bytes(record, LeaseJson.Default.LeaseRecord));

    private static LeaseRecord Read(KeyValue pair)
    {
        try
        {
            return JsonSerializer.Deserialize(pair.Value.Span, LeaseJson.Default.LeaseRecord)
                ?? throw new JsonException();
        }
        catch (JsonException failure)
        {
            throw new InvalidOperationException(
                $"The etcd key {pair.Key.ToStringUtf8()} is not a Catga lease. Give the cluster a name that "
                + "is not a prefix of other keys.",
                failure);
        }
    }

    private ByteString KeyOf(string name) => ByteString.CopyFromUtf8($"{cluster}/{name}");

    /// <summary>The revision in which a lease was changed to this version.</summary>
    private sealed record LeaseRevision(long Version, string Holder, long Revision);
}
