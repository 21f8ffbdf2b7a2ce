using Catga.Cluster.Leases;
using Etcdserverpb;
using Google.Protobuf;

namespace Catga.Cluster.Database.Etcd;

/// <summary>Keeps the renewals of leases from filling etcd.</summary>
/// <remarks>
/// Each renewal adds a revision, and a full etcd rejects the writes of all programs. Compaction affects the old values
/// of all keys, so the age of a revision is measured in renewals: the writes of other programs never cause it.
/// </remarks>
/// <param name="etcd">The client.</param>
/// <param name="leader">The key of the leader's lease.</param>
/// <param name="keptRenewals">The history since this many renewals of that lease stays.</param>
/// <param name="logger">The logger.</param>
internal sealed class EtcdHistory(EtcdClient etcd, ByteString leader, long keptRenewals, ILogger logger)
{
    private long _nextCheck;

    /// <summary>Discards the revisions before the kept renewals, if etcd still has any.</summary>
    /// <param name="leases">The current leases.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task LimitAsync(RangeResponse leases, CancellationToken cancellationToken)
    {
        long revision = leases.Header.Revision;
        if (revision < _nextCheck)
            return;

        _nextCheck = revision + (keptRenewals / 10);
        for (long age = keptRenewals; age < revision; age *= 2)
        {
            RangeRequest earlier = new() { Key = leader, Revision = revision - age };
            if (await etcd.ReadAsync(earlier, cancellationToken).ConfigureAwait(false) is not { } old)
                return;
            if (CountRenewals(leases) - CountRenewals(old) >= keptRenewals)
            {
                await CompactAsync(earlier.Revision, cancellationToken).ConfigureAwait(false);
                return;
            }
        }
    }

    private long CountRenewals(RangeResponse leases) =>
        leases.Kvs.FirstOrDefault(pair => pair.Key == leader)?.Version ?? 0;

    private async Task CompactAsync(long revision, CancellationToken cancellationToken)
    {
        try
        {
            await etcd.CompactAsync(revision, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException refusal)
        {
            LeaseLog.HistoryGrows(logger, refusal.Message);
        }
    }
}
