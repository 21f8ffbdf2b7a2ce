using System.Runtime;
using Catga.Background;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Formation;

namespace Catga.Cluster.Listeners;

/// <summary>
/// Records which methods the JIT compiles. At the node's next startup, a background thread compiles them in advance.
/// </summary>
/// <remarks>Otherwise, the node's first clients and first commands as leader would wait for the compiler.</remarks>
internal sealed class JitProfile(IRaftHost host, IOptions<RaftClusterConfiguration> cluster)
    : LifecycleService
{
    // The suffix cannot collide with a node's folder name, which never contains it.
    private const string Suffix = "%methods";

    private readonly string? _path = cluster.Value.IsAlone ? null : cluster.Value.PersistentStatePath;

    public override Task StartingAsync(CancellationToken cancellationToken)
    {
        if (_path is not null)
        {
            ProfileOptimization.SetProfileRoot(Path.GetFullPath(_path));
            ProfileOptimization.StartProfile(FolderName.Of(host.Status.Node) + Suffix);
        }

        return Task.CompletedTask;
    }

    /// <summary>Writes the profile. A node that is killed keeps the previous one.</summary>
    public override Task StoppedAsync(CancellationToken cancellationToken)
    {
        if (_path is not null)
            ProfileOptimization.StartProfile(null);
        return Task.CompletedTask;
    }
}
