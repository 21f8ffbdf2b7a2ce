using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Warns at startup if the node's state is in a folder that depends on where the process started.</summary>
/// <remarks>A Windows service starts in the system folder, and would begin with an empty state there.</remarks>
internal sealed class RelativeStatePathCheck(
    IOptions<RaftClusterConfiguration> cluster, IHostEnvironment? environment = null) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (cluster.Value.PersistentStatePath is { Length: > 0 } path
            && environment?.ContentRootPath is { Length: > 0 } root
            && Path.GetFullPath(path) != Path.GetFullPath(path, Path.GetFullPath(root)))
        {
            report.Add(
                WarningCode.RelativeStatePath,
                $"Cluster:PersistentStatePath is relative to the working directory, not to the content root {root}. "
                + $"This node uses {Path.GetFullPath(path)}, and would not find its data if it started in another "
                + "directory. Use an absolute path.");
        }

        return default;
    }
}
