using Catga.Background;
using Catga.Jobs.Planning;
using Catga.Messaging.Values;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Execution;

/// <summary>Keeps the work that this release cannot read, and reports it in the status of its queue.</summary>
/// <remarks>
/// It checks after the startup, and again only while such work exists, or after a worker has met some.
/// </remarks>
internal sealed class UnreadableWorkMonitor(
    UnreadableWorkFinder finder, TimeProvider clock, ILogger<UnreadableWorkMonitor> logger)
{
    private const int MaxChecked = 100_000;
    private const int MaxShownPerQueue = 3;

    // A repeated check takes at most this share of the time.
    private const double MaxShare = 0.02;

    private static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(5);

    private readonly WarningDeduplicator _warnings = new();
    private volatile UnreadableWork[] _found = [];
    private volatile bool _isCheckNeeded = true;
    private DateTimeOffset _earliestCheck;

    /// <summary>Returns a run to its queue without counting an attempt, so that another replica can take it.</summary>
    internal AttemptOutcome Postpone(JobRun run, UnreadableValueException refusal)
    {
        _isCheckNeeded = true;
        Log(run.Message, refusal.Message);

        // During an update, another replica takes the run soon. After that, only a deployment can help.
        TimeSpan delay = (clock.GetUtcNow() - run.DueAt) / 10;
        return new(run, AttemptOutcomeKind.Postponed, refusal.Message)
        {
            IsUnreadable = true,
            Delay = TimeSpan.FromMilliseconds(long.Clamp(
                (long)delay.TotalMilliseconds, (long)MinDelay.TotalMilliseconds, (long)MaxDelay.TotalMilliseconds)),
        };
    }

    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        if ((!_isCheckNeeded && _found.Length == 0) || clock.GetUtcNow() < _earliestCheck)
            return;

        long start = clock.Real().GetTimestamp();
        _found = [.. (await finder.FindAsync(MaxChecked, cancellationToken).ConfigureAwait(false))
            .Where(work => !work.LacksHandler)];
        (_isCheckNeeded, _earliestCheck) = (false, clock.GetUtcNow() + (clock.Real().GetElapsedTime(start) / MaxShare));
        Array.ForEach(_found, work => Log(work.Name, work.Problem));
    }

    /// <summary>Forgets the findings, because this process can no longer read the store.</summary>
    internal void Reset() => (_found, _isCheckNeeded) = ([], true);

    /// <summary>Describes the unreadable work of each queue that has some.</summary>
    internal IEnumerable<string> DescribeAll() =>
        _found.Select(work => work.Queue).Distinct(StringComparer.Ordinal).Select(Describe).OfType<string>();

    /// <summary>Describes the unreadable work of a queue; null if there is none.</summary>
    internal string? Describe(string queue) =>
        Array.FindAll(_found, work => work.Queue == queue) is [_, ..] found
            ? string.Join(' ', found.Take(MaxShownPerQueue)
                .Select(work => $"Work of {work.Name} is kept, but cannot run. {work.Problem}"))
            : null;

    private void Log(string name, string problem)
    {
        if (_warnings.IsNew((name, problem)))
            JobLog.WorkIsUnreadable(logger, name, problem);
    }
}
