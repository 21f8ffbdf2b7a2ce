using Catga.Raft.Hosting.Storage.Files;
using Catga.Raft.Tests.Simulation.Disks;

namespace Catga.Raft.Tests.Simulation;

/// <summary>A deliberate bug that a Raft implementation could have. The simulation must detect it.</summary>
internal record InjectedBug(string Name)
{
    public static InjectedBug None { get; } = new("none");

    /// <summary>The core's rules, perhaps with one broken.</summary>
    public RaftSafetyPolicy Rules { get; init; } = new();

    /// <summary>The driver reports a write as durable before the sync.</summary>
    public bool AnswersBeforeSync { get; init; }

    /// <summary>What the driver really writes.</summary>
    public Func<RaftEffect, RaftEffect?> Writes { get; init; } = effect => effect;

    /// <summary>Writes that the driver reports as durable without a sync.</summary>
    public Func<RaftEffect, bool> SkipsSync { get; init; } = _ => false;

    /// <summary>A sync of the storage that does nothing; null for none.</summary>
    public DiskSyncReason? LeavesOutSync { get; init; }

    /// <summary>A file operation that counts as done after a sharing violation; null for none.</summary>
    public FileOperation? IgnoresViolationOf { get; init; }

    /// <summary>Changes a message before a node processes it.</summary>
    public Func<RaftNode, RaftMessage, RaftMessage> Hears { get; init; } = (_, message) => message;

    /// <summary>A lease counts as long as no timer has ended it, whatever the clock says.</summary>
    public bool JudgesLeaseByTimer { get; init; }

    /// <summary>The state stores no replies, so a repeated operation takes effect again.</summary>
    public bool ForgetsAnswers { get; init; }

    /// <summary>A node serves reads from its local state, and claims that the state is current.</summary>
    public bool ReadsLocally { get; init; }

    /// <summary>A node that lost its disk comes back under its old incarnation.</summary>
    public bool ReturnsEmpty { get; init; }

    public override string ToString() => Name;
}
