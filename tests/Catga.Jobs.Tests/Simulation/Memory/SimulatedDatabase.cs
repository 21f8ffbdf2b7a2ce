using Catga.Jobs.Stores;
using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;
using Catga.Messaging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Tests.Simulation.Memory;

/// <summary>The state that the processes share. Runs and messages are kept in Catga's own in-memory stores.</summary>
internal sealed class SimulatedDatabase(SimulationContext world)
{
    /// <summary>A run with this error cannot be stored, and the store does not say why.</summary>
    internal const string RefusedText = "No store takes this text.";

    internal InMemoryJobStore Jobs { get; } = new();

    internal InMemoryOutboxStore Outbox { get; } = new(Options.Create(new InMemoryOutboxOptions()), world.Clock);

    internal HashSet<(string Name, Guid Id)> Replies { get; } = [];

    internal List<Effect> Effects { get; } = [];

    internal SimulatedLease SchedulerLease { get; } = new(world, "scheduler");

    internal SimulatedLease RelayLease { get; } = new(world, "relay");

    internal List<SimulatedProcess> Replicas { get; } = [];

    /// <summary>Whether a process can wake the others, and claim a run while it stores it, as with PostgreSQL.</summary>
    internal bool Notifies { get; } = world.Chance(0.5);

    /// <summary>How many runs were claimed while they were stored.</summary>
    internal int ImmediateClaims { get; private set; }

    /// <summary>How many messages with a key were passed to the relay after their commit.</summary>
    internal int DirectEvents { get; set; }

    /// <summary>The messages that are not known to be published.</summary>
    internal List<MessageEnvelope> StoredMessages { get; } = [];

    internal async ValueTask<JobRun?> AddAndClaimAsync(SimulatedProcess replica, JobRun run, NewRunClaimRequest request)
    {
        bool isPaused = (await Jobs.Queues.ReadCoordinationRecordsAsync(CancellationToken.None))
            .Any(record => record.Name == CoordinationRecord.PauseOf(request.Due.Queue));
        bool isNext = !isPaused && await Jobs.Queues.FindAsync(request.Due, CancellationToken.None) is [];
        JobRun stored = isNext ? run.Claim(request.Worker, request.Node, request.Due.Until!.Value) : run;
        if (!await SaveAsync(replica, new() { Runs = [stored] }))
            return null;

        ImmediateClaims += isNext ? 1 : 0;
        return stored with { Version = 1 };
    }

    internal async ValueTask<bool> SaveAsync(SimulatedProcess replica, JobChanges changes)
    {
        if (changes.Runs.Any(run => run.Error?.Contains(RefusedText, StringComparison.Ordinal) == true))
            throw new InvalidOperationException("The store refuses a row.");
        if (!await Jobs.SaveAsync(changes))
            return false;

        foreach (JobRun run in changes.Runs)
        {
            if (run is { State: JobRunState.Running, IsStopping: false, Queue: SimulatedApplication.Queue })
                world.LimitedClaims.Enqueue(world.Time.Now);
            world.Note($"    {replica} stores {run.Message.AsSpan(run.Message.LastIndexOf('.') + 1)} {run.Content} in "
                + $"{run.Queue ?? "the scheduler"}: {run.State}, {run.Stage}, {run.Starts} starts, {run.Failures} failures. {run.Error}");
        }

        return true;
    }
}
