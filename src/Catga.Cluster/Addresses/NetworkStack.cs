
namespace Catga.Cluster.Addresses;

/// <summary>Identifies the network stack of this process. Containers and cloned machines can have one name.</summary>
internal static class NetworkStack
{
    private const string BootFile = "/proc/sys/kernel/random/boot_id";

    /// <summary>A hash of the kernel's boot ID and the network namespace; null if the system reports none.</summary>
    internal static Guid? Id { get; } = File.Exists(BootFile)
        ? TextHashId.Of(File.ReadAllText(BootFile) + new FileInfo("/proc/self/ns/net").LinkTarget)
        : null;
}
