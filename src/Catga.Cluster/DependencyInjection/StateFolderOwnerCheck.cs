using Catga.Background;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Runtime;
using Catga.Startup;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Keeps a node from opening the state that another application has written.</summary>
/// <remarks>The name is in a separate file in the node's folder, which the storage of every release ignores.</remarks>
internal sealed class StateFolderOwnerCheck(
    IOptions<RaftHostOptions> hostOptions, IHostEnvironment? environment = null) : LifecycleService
{
    private readonly string? _application = environment?.ApplicationName?.Trim();
    private string? _missingFile;

    public override async Task StartingAsync(CancellationToken cancellationToken)
    {
        if (hostOptions.Value.PersistentStatePath is not { } path || string.IsNullOrEmpty(_application))
            return;

        string file = Path.Combine(FolderName.PathIn(path, RunningNode.NameOf(hostOptions.Value)), "application");
        string? owner = await ReadAsync(file).ConfigureAwait(false);
        if (owner is "")
        {
            _missingFile = file;
        }
        else if (owner is not null && owner != _application)
        {
            throw new InvalidOperationException(WarningFilter.Format(
                WarningCode.StateOfOtherApplication,
                $"{_application} is opening the state that {owner} has written. Give each application its own "
                + "Cluster:PersistentStatePath or volume, and with Compose its own project name. If you have renamed "
                + $"the application, delete the file {file}."));
        }
    }

    // The node has now created its folder, and holds its lock.
    public override async Task StartedAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_missingFile is not null)
                await File.WriteAllTextAsync(_missingFile, _application, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The file only serves this check, and the next start tries again.
        }
    }

    /// <summary>Returns the stored name, which is empty if there is none; null if the file cannot be read.</summary>
    private static async Task<string?> ReadAsync(string file)
    {
        try
        {
            // The file is not synced, so a power failure can leave zeros or other bytes in it.
            string name = File.Exists(file)
                ? (await File.ReadAllTextAsync(file, CancellationToken.None).ConfigureAwait(false)).Trim('\0').Trim()
                : "";
            return name.Any(char.IsControl) ? "" : name;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
