using Catga.Cluster.Leases;
using k8s;
using k8s.Models;

namespace Catga.Cluster.Kubernetes.Leases;

/// <summary>Stores the leases as Kubernetes objects, which are updated with optimistic concurrency.</summary>
internal sealed class KubernetesLeaseStore(KubernetesConnection server, KubernetesLeaseMapper mapper)
    : ILeaseStore, IDisposable
{
    private Dictionary<string, (LeaseRecord Record, V1Lease Object)> _knownLeases = new(StringComparer.Ordinal);

    // A list without a resourceVersion contains every change that was confirmed before.
    public async Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken)
    {
        V1LeaseList list = await server.AskAsync(
            leases => leases.ListNamespacedLeaseAsync(
                server.Namespace, labelSelector: mapper.Selector, cancellationToken: cancellationToken),
            cancellationToken).ConfigureAwait(false)
            ?? throw new IOException("The server does not support leases, so it is not a Kubernetes API server.");

        // Ignore objects that were copied under another name.
        _knownLeases = list.Items.Select(lease => (Record: KubernetesLeaseMapper.Read(lease), Object: lease))
            .Where(known => known.Object.Name() == mapper.NameOf(known.Record.Name))
            .ToDictionary(known => known.Record.Name, StringComparer.Ordinal);
        return [.. _knownLeases.Values.Select(known => known.Record)];
    }

    public async Task<bool> TryChangeAsync(LeaseRecord? seen, LeaseRecord? next, CancellationToken cancellationToken)
    {
        if (seen is null)
            return await TryCreateAsync(next!, cancellationToken).ConfigureAwait(false);

        if (!_knownLeases.TryGetValue(seen.Name, out (LeaseRecord Record, V1Lease Object) known)
            || (known.Record.Version, known.Record.Holder) != (seen.Version, seen.Holder))
        {
            return false;
        }

        // The request includes the object's UID, so an update cannot re-create a deleted object.
        V1ObjectMeta stored = known.Object.Metadata;
        if (next is not null)
        {
            return Keep(next, await server.AskAsync(
                leases => leases.ReplaceNamespacedLeaseAsync(
                    mapper.Write(next, known.Object), stored.Name, server.Namespace,
                    cancellationToken: cancellationToken),
                cancellationToken).ConfigureAwait(false));
        }

        V1DeleteOptions unchanged =
            new() { Preconditions = new() { ResourceVersion = stored.ResourceVersion, Uid = stored.Uid } };
        return await server.AskAsync(
            leases => leases.DeleteNamespacedLeaseAsync(
                stored.Name, server.Namespace, unchanged, cancellationToken: cancellationToken),
            cancellationToken).ConfigureAwait(false) is not null;
    }

    public void Dispose() => server.Dispose();

    private async Task<bool> TryCreateAsync(LeaseRecord next, CancellationToken cancellationToken)
    {
        V1Lease? created = await server.AskAsync(
            leases => leases.CreateNamespacedLeaseAsync(
                mapper.Write(next, stored: null), server.Namespace, cancellationToken: cancellationToken),
            cancellationToken).ConfigureAwait(false);
        if (Keep(next, created))
            return true;

        // Usually another node created it first. If not, throw, or no leader would be elected and no error shown.
        await ReadAsync(cancellationToken).ConfigureAwait(false);
        return _knownLeases.ContainsKey(next.Name) ? false : throw new InvalidOperationException(
            $"The lease {mapper.NameOf(next.Name)} cannot be created in the namespace {server.Namespace}. Another "
            + $"program has a lease with this name and without the label {mapper.Selector}, or the namespace does not "
            + "exist. Pass a different name to AddKubernetesEngine.");
    }

    private bool Keep(LeaseRecord record, V1Lease? written)
    {
        if (written is not null)
            _knownLeases[record.Name] = (record, written);
        return written is not null;
    }
}
