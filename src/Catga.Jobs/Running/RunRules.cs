using System.Collections.Frozen;
using System.Reflection;
using Catga.Background;
using Catga.Cluster.Commands;
using Catga.Dispatch;
using Catga.Jobs.Planning;
using Catga.Starting;
using Catga.Turns;

namespace Catga.Jobs.Running;

/// <summary>Knows how each command of this process runs in the background.</summary>
internal sealed class RunRules
{
    private const int LongestQueue = 50;

    private static readonly BackgroundAttribute Defaults = new();

    private readonly FrozenDictionary<string, RunRule> _rules;
    private readonly bool _areNew;

    public RunRules(
        CommandTargets targets,
        RouteCatalog catalog,
        IRunStore store,
        ChosenDefaults defaults,
        OnlyLeaderWrites? onlyLeaderWrites = null)
    {
        _areNew = defaults.AreNew;
        _rules = targets.All.Where(target => !target.IsInternal).Select(target =>
        {
            BackgroundAttribute? own = target.HandlerType.GetCustomAttribute<BackgroundAttribute>();
            return new RunRule(target, own ?? Defaults)
            {
                IsMarked = own is not null,
                IsQueued = own is not null || (_areNew && store.WhyNoQueues is null),
                BeginsOnce = _areNew && own?.MaxAttempts == 1 && !target.IsTransactional,
                NeedsLeader = target.NeedsLeader || (target.IsTransactional && onlyLeaderWrites is not null),
                Member = new(() => target.HandlerType.IsDefined(typeof(OneAtATimeAttribute))
                    ? TurnKey.OfRequest(catalog, target.Type)
                    : null),
            };
        }).ToFrozenDictionary(rule => rule.Target.Name, StringComparer.Ordinal);
    }

    internal IEnumerable<RunRule> All => _rules.Values;

    internal IEnumerable<string> Queues =>
        All.Select(rule => rule.Settings.Queue).Append(BackgroundAttribute.DefaultQueue)
            .Distinct(StringComparer.Ordinal);

    // Databases and the configuration compare names in different ways, unless they are as plain as this.
    internal static bool IsQueueName(string? name) => name is { Length: > 0 and <= LongestQueue }
        && name.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '_' or '.');

    internal RunRule? Find(string message) => _rules.GetValueOrDefault(message)
        ?? All.FirstOrDefault(rule => rule.Target.FormerNames.Contains(message, StringComparer.Ordinal));

    /// <summary>The attempts and pauses of a run in a queue. A leader can lack the handler of a newer node.</summary>
    internal BackgroundAttribute SettingsOf(JobRun run) => Find(run.Message)?.Settings ?? Defaults;

    internal AttemptPolicy PolicyOf(JobRun run)
    {
        BackgroundAttribute settings = SettingsOf(run);
        return run.Queue is null && !_areNew
            ? JobPlanner.SchedulerPolicy
            : AttemptPolicy.Exponential(
                settings.MaxAttempts,
                TimeSpan.FromSeconds(settings.FirstPauseSeconds),
                TimeSpan.FromSeconds(settings.LongestPauseSeconds),
                factor: 3) with { HasJitter = _areNew };
    }

    /// <summary>Creates a job. Unless its schedule names a number of attempts, its handler decides.</summary>
    internal JobRecord CreateJob(string name, string message, string content, JobSchedule schedule)
    {
        int attempts = int.Clamp(
            (Find(message)?.Settings ?? Defaults).MaxAttempts, 1, _areNew ? int.MaxValue : JobSchedule.DefaultAttempts);
        return JobRecords.Create(
            name, message, content, schedule with { MaxAttempts = schedule.ChosenAttempts ?? attempts });
    }
}

/// <summary>How one command runs in the background.</summary>
/// <param name="Target">The command.</param>
/// <param name="Settings">The attribute of its handler, or the defaults.</param>
internal sealed record RunRule(CommandTarget Target, BackgroundAttribute Settings)
{
    /// <summary>Whether the handler has the attribute.</summary>
    internal required bool IsMarked { get; init; }

    /// <summary>Whether its jobs and delayed commands go through its queue too.</summary>
    internal required bool IsQueued { get; init; }

    /// <summary>Whether not even an interrupted attempt is repeated, because no rollback has undone it.</summary>
    internal required bool BeginsOnce { get; init; }

    internal required bool NeedsLeader { get; init; }

    /// <summary>Reads the key of <see cref="OneAtATimeAttribute"/>; the value is null without that attribute.</summary>
    internal required Lazy<TurnKey?> Member { get; init; }

    /// <summary>Puts a new run into the queue of the command, with its key.</summary>
    /// <param name="run">The run.</param>
    /// <param name="command">The command; null for the run of a job, which waits for the one before it instead.</param>
    internal JobRun Enqueue(JobRun run, object? command) => run with
    {
        Queue = Settings.Queue,
        Key = command is null ? RunKeys.OfJob(Settings.Queue, run.Job)
            : Member.Value is { } member ? RunKeys.OfMember(Settings.Queue, member.Read(command))
            : Settings.SkipsDuplicates ? RunKeys.OfContent(Settings.Queue, run)
            : null,
    };
}
