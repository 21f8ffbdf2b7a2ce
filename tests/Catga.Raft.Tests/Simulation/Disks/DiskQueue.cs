using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Tests.Simulation.Disks;

/// <summary>Runs the disk operations of a node sequentially, each with a delay.</summary>
/// <param name="after">Schedules an action after a delay. It doesn't run if the node has crashed by then.</param>
internal sealed class DiskQueue(Action<TimeSpan, Action> after)
{
    private readonly Queue<(TimeSpan Duration, Action Begin, Action End)> _jobs = new();
    private bool _isBusy;

    public void Enqueue(TimeSpan duration, Action begin, Action end)
    {
        _jobs.Enqueue((duration, begin, end));
        if (!_isBusy)
            BeginNext();
    }

    private void BeginNext()
    {
        _isBusy = _jobs.TryDequeue(out (TimeSpan Duration, Action Begin, Action End) job);
        if (!_isBusy)
            return;

        if (!Survives(job.Begin))
            return;

        after(job.Duration, () =>
        {
            if (Survives(job.End))
                BeginNext();
        });
    }

    /// <summary>Runs a disk operation, and returns false if the node crashed during it.</summary>
    public static bool Survives(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (SimulatedCrashException)
        {
            return false;
        }
        catch (Exception refusal) when (refusal is NodeStorageException or InvalidOperationException)
        {
            throw new InvariantViolationException($"Durability: the storage refuses. {refusal.Message}");
        }
    }
}
