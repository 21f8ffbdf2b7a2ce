namespace Catga.Jobs;

/// <summary>Waiting work that this release of the application cannot read.</summary>
/// <param name="Name">The name of the command or the event.</param>
/// <param name="Problem">The cause, with the member, and the remedy. It contains no content.</param>
public sealed record UnreadableWork(string Name, string Problem)
{
    /// <summary>The number of runs, saved jobs and outbox messages that have this problem.</summary>
    public int Count { get; init; }

    /// <summary>When the first of them is due; null if they all belong to jobs without a next run.</summary>
    public DateTimeOffset? FirstDue { get; init; }

    /// <summary>The queue of the work's handler.</summary>
    internal string Queue { get; init; } = BackgroundAttribute.DefaultQueue;

    /// <summary>Whether this process has no handler for the work. That of another application may have one.</summary>
    internal bool LacksHandler { get; init; }
}
