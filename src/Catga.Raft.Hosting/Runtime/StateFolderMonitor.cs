using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Hosting.Runtime;

/// <summary>Checks periodically whether the node's files are still in their folder.</summary>
internal sealed class StateFolderMonitor(NodeServices services)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private TimeSpan _nextCheck;
    private volatile bool _isChecking;
    private volatile bool _areFilesLost;

    public bool AreFilesLost => _areFilesLost;

    /// <summary>Starts a check if one is due. Must be called on the event loop.</summary>
    public void CheckIfDue()
    {
        if (services.Options.PersistentStatePath is null || _isChecking || services.Now < _nextCheck)
            return;

        _nextCheck = services.Now + Interval;
        _isChecking = true;
        services.Disk.Post(() =>
        {
            if (services.Storage.CreateLostFileProbe() is { } probe)
                _ = Task.Run(() => Run(probe));
            else
                _isChecking = false;
        });
    }

    // Opening a file can stall while the open files still accept writes, so this does not run on the disk thread.
    private void Run(LostFileProbe probe)
    {
        try
        {
            probe.Run();
        }
        finally
        {
            services.Disk.Post(() =>
            {
                _areFilesLost = services.Storage.DetectLostFiles(probe);
                _isChecking = false;
            });
        }
    }
}
