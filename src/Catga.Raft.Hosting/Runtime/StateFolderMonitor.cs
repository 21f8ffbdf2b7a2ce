namespace Catga.Raft.Hosting.Runtime;

/// <summary>Asks the disk thread periodically whether the node's files are still in their folder.</summary>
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
            _areFilesLost = services.Storage.DetectLostFiles();
            _isChecking = false;
        });
    }
}
