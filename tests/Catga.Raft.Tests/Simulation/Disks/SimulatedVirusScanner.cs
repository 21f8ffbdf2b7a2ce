using Catga.Raft.Hosting.Storage.Files;

namespace Catga.Raft.Tests.Simulation.Disks;

/// <summary>A virus scanner that opens random files of a node, and keeps each open for a few attempts.</summary>
internal sealed class SimulatedVirusScanner(SimulatedCluster world, SimulatedNode node)
{
    private const int MostAttempts = 8;

    private readonly Dictionary<string, int> _attemptsLeft = new(StringComparer.Ordinal);

    /// <summary>The production retry policy. Its backoff delays the next syncs of the node.</summary>
    public SharingRetry Retry => SharingRetry.Unlogged with { RetriesDeniedAccess = true, Pause = Stall };

    public IFileSystem Watch(IFileSystem disk) => world.Profile.SharingViolation > 0
        ? new SharingViolationFileSystem(disk, IsHeld) { Ignored = world.Bug.IgnoresViolationOf }
        : disk;

    private bool IsHeld(FileOperation operation, string name)
    {
        if (!world.MayDie)
            return false;

        // Reads and writes are far more frequent than the other operations.
        double chance = world.Profile.SharingViolation / (operation is FileOperation.Read or FileOperation.Write ? 50 : 1);
        int left = _attemptsLeft.GetValueOrDefault(name);
        if (left == 0 && world.Random.Happens(chance))
            left = world.Random.Next(1, MostAttempts + 1);
        if (left == 0)
            return false;

        _attemptsLeft[name] = left - 1;
        world.SharingViolations++;
        world.Tell($"{node.Self.Node} gets a sharing violation: {operation} {name}");
        return true;
    }

    private void Stall(TimeSpan pause) =>
        node.DiskStallsUntil = (node.DiskStallsUntil > world.Schedule.Now ? node.DiskStallsUntil : world.Schedule.Now) + pause;
}
