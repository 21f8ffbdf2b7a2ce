using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Catga.Cluster.Leases;
using k8s.Models;

namespace Catga.Cluster.Kubernetes.Leases;

/// <summary>Converts between the leases of a cluster and Kubernetes objects. Timestamps are only for display.</summary>
/// <remarks>
/// The election reads only an annotation. The other fields are those that controllers of Kubernetes write, so that
/// <c>kubectl get lease</c> shows the leader.
/// </remarks>
internal sealed class KubernetesLeaseMapper(string cluster, TimeProvider clock)
{
    private const string Label = "catga-cluster";
    private const string Annotation = "catga-lease";
    private const int MaxLabelLength = 63;

    /// <summary>Selects the objects of this cluster.</summary>
    public string Selector => $"{Label}={cluster}";

    /// <summary>Whether a text can be the name of an object, and the value of a label.</summary>
    public static bool IsValidName(string name) =>
        name is { Length: > 0 and <= MaxLabelLength } and [not '-', ..] and [.., not '-']
        && name.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-');

    /// <summary>Returns the object name for a lease. Node names are hashed, because some are not valid.</summary>
    public string NameOf(string lease) => lease == LeaseRecord.Leader
        ? cluster
        : $"{cluster}.node-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(lease)), 0, 10)}";

    /// <summary>Reads the lease in an object.</summary>
    /// <exception cref="InvalidOperationException">Somebody has changed the annotation.</exception>
    public static LeaseRecord Read(V1Lease lease)
    {
        try
        {
            return JsonSerializer.Deserialize(lease.GetAnnotation(Annotation) ?? "", LeaseJson.Default.LeaseRecord)
                ?? throw new JsonException();
        }
        catch (JsonException failure)
        {
            throw new InvalidOperationException(
                $"The annotation {Annotation} of the lease {lease.Name()} cannot be read. Delete that lease.", failure);
        }
    }

    /// <summary>Updates the stored object (null for a new one), and keeps what other programs have added.</summary>
    public V1Lease Write(LeaseRecord next, V1Lease? stored)
    {
        V1Lease lease = stored is null
            ? new() { Metadata = new() { Name = NameOf(next.Name) } }
            : k8s.KubernetesJson.Deserialize<V1Lease>(k8s.KubernetesJson.Serialize(stored));
        lease.SetLabel(Label, cluster);
        lease.SetAnnotation(Annotation, JsonSerializer.Serialize(next, LeaseJson.Default.LeaseRecord));

        DateTime now = clock.GetUtcNow().UtcDateTime;
        V1LeaseSpec spec = lease.Spec ??= new();
        if (stored is null || (next.IsHeld && Read(stored).Holder != next.Holder))
            (spec.AcquireTime, spec.LeaseTransitions) = (now, (spec.LeaseTransitions ?? -1) + 1);
        spec.HolderIdentity = next.IsHeld ? next.Node?.NodeId : "";
        spec.LeaseDurationSeconds = (int)Math.Ceiling(TimeSpan.FromMilliseconds(next.Milliseconds).TotalSeconds);
        spec.RenewTime = now;
        return lease;
    }
}
