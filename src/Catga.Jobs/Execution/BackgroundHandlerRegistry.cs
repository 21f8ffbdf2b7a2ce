using System.Reflection;
using Catga.Background;
using Catga.Delivery;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Jobs.Planning;
using Catga.KeyedLocks;
using Catga.Redelivery;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Jobs.Execution;

/// <summary>Knows how each command, and each event handler, runs in the background.</summary>
internal sealed class BackgroundHandlerRegistry(
    CommandTargets targets,
    RouteCatalog catalog,
    IServiceProvider services,
    OnlyLeaderWrites? onlyLeaderWrites = null)
{
    private const int MaxQueueNameLength = 50;

    private static readonly BackgroundAttribute Defaults = new();

    internal IEnumerable<BackgroundHandlerDescriptor> All =>
        Commands.Values.Concat(Events.Values).DistinctBy(handler => handler.Target.Name);

    /// <summary>The handlers by each name that a stored run can have.</summary>
    internal IEnumerable<KeyValuePair<string, BackgroundHandlerDescriptor>> ByName => Commands.Concat(Events);

    internal IEnumerable<string> Queues =>
        All.Select(handler => handler.Settings.Queue).Append(BackgroundAttribute.DefaultQueue)
            .Distinct(StringComparer.Ordinal);

    private Dictionary<string, BackgroundHandlerDescriptor> Commands => field ??= Index(
        targets.All.Where(target => !target.IsInternal), target => target.FormerNames.Prepend(target.Name));

    // The event handlers are known when the mediator exists, and its creation needs this class.
    private Dictionary<string, BackgroundHandlerDescriptor> Events => field ??= Index(
        services.GetRequiredService<EventTargetResolver>().All,
        target => MessageNames.FormerOf(target.Type).Append(MessageNames.Of(target.Type))
            .SelectMany(_ => target.HandlerNames, (message, handler) => message + EventTarget.Separator + handler));

    internal static string? FindMistake(BackgroundAttribute settings) => settings switch
    {
        _ when !IsQueueName(settings.Queue) => "a queue name must have 1 to 50 lowercase letters, digits, hyphens, "
            + $"underscores or dots, but is \"{settings.Queue}\"",
        { MaxAttempts: < 1 } => "MaxAttempts must be at least 1",
        { FirstPauseSeconds: < 0 } or { LongestPauseSeconds: < 0 } or { TimeLimitSeconds: < 0 } =>
            "a number of seconds must not be negative",
        _ => null,
    };

    // Databases and the configuration compare names in different ways, unless they are as plain as this.
    internal static bool IsQueueName(string? name) => name is { Length: > 0 and <= MaxQueueNameLength }
        && name.All(letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '_' or '.');

    internal BackgroundHandlerDescriptor? Find(string message) =>
        Commands.GetValueOrDefault(message) ?? Events.GetValueOrDefault(message);

    /// <summary>The attempts and backoff of a run in a queue. A leader can lack the handler of a newer node.</summary>
    internal BackgroundAttribute SettingsOf(JobRun run) => Find(run.Message)?.Settings ?? Defaults;

    /// <summary>Puts the run of a job into its handler's queue, where it waits for the run before it.</summary>
    internal JobRun EnqueueForJob(JobRun run) =>
        run with { Queue = SettingsOf(run).Queue, Key = RunKeys.OfJob(SettingsOf(run).Queue, run.Job) };

    internal static RedeliveryPolicy RedeliveryOf(JobRun run, CommandTarget target)
    {
        RedeliveryPolicy policy = run.IsDelivery ? RedeliveryPolicy.QueuedMessage
            : target.NeedsOwner ? RedeliveryPolicy.QueueForOwner
            : RedeliveryPolicy.Queue;

        // Before it was moved into its queue, the run may have committed a reply without ending.
        return RunIds.FindOriginal(run) is null ? policy : policy with { Success = SuccessRecordKind.RunAndReply };
    }

    /// <summary>Whether an operator may retry a failed run.</summary>
    internal bool MayRetry(JobRun run) => !run.HasFailureEvent || SettingsOf(run).AllowsRetryAfterFailureEvent;

    internal AttemptPolicy PolicyOf(JobRun run)
    {
        BackgroundAttribute settings = SettingsOf(run);
        return AttemptPolicy.Exponential(
            settings.MaxAttempts,
            TimeSpan.FromSeconds(settings.FirstPauseSeconds),
            TimeSpan.FromSeconds(settings.LongestPauseSeconds),
            factor: 3);
    }

    /// <summary>Creates a job. Unless its schedule specifies a number of attempts, its handler decides.</summary>
    internal JobRecord CreateJob(string name, string message, string content, JobSchedule schedule)
    {
        int attempts = int.Max((Find(message)?.Settings ?? Defaults).MaxAttempts, 1);
        return JobRecordFactory.Create(
            name, message, content, schedule with { MaxAttempts = schedule.ChosenAttempts ?? attempts });
    }

    private Dictionary<string, BackgroundHandlerDescriptor> Index<T>(
        IEnumerable<T> all, Func<T, IEnumerable<string>> findNames)
        where T : CommandTarget
    {
        Dictionary<string, BackgroundHandlerDescriptor> byName = new(StringComparer.Ordinal);
        foreach (T target in all.OrderBy(each => each.Name, StringComparer.Ordinal))
        {
            BackgroundHandlerDescriptor handler = byName[target.Name] = Create(target);
            foreach (string name in findNames(target))
                byName.TryAdd(name, handler);
        }

        return byName;
    }

    private BackgroundHandlerDescriptor Create(CommandTarget target)
    {
        BackgroundAttribute? own = target is EventTarget { IsBackground: false }
            ? null
            : target.HandlerType.GetCustomAttribute<BackgroundAttribute>();
        return new(target, own ?? Defaults)
        {
            IsMarked = own is not null,
            BeginsOnce = own?.MaxAttempts == 1 && !target.IsTransactional,
            NeedsLeader = target.NeedsLeader || (target.IsTransactional && onlyLeaderWrites is not null),
            Member = new(() => target switch
            {
                _ when !target.HandlerType.IsDefined(typeof(OneAtATimeAttribute)) => null,
                EventTarget { Subscription: var only } => LockKeyReader.Of(only.Handler!, only.NotificationType),
                _ => LockKeyReader.OfRequest(catalog, target.Type),
            }),
        };
    }
}

/// <summary>How one command runs in the background, from the attribute of its handler or the defaults.</summary>
internal sealed record BackgroundHandlerDescriptor(CommandTarget Target, BackgroundAttribute Settings)
{
    /// <summary>Whether the handler has the attribute.</summary>
    internal required bool IsMarked { get; init; }

    /// <summary>Whether even an interrupted attempt is not retried, because no rollback has undone it.</summary>
    internal required bool BeginsOnce { get; init; }

    internal required bool NeedsLeader { get; init; }

    /// <summary>Reads the key of <see cref="OneAtATimeAttribute"/>; the value is null without that attribute.</summary>
    internal required Lazy<LockKeyReader?> Member { get; init; }

    /// <summary>Puts a new run into the queue of the command, with its key.</summary>
    internal JobRun Enqueue(JobRun run, object command) => run with
    {
        Queue = Settings.Queue,
        Key = Member.Value is { } member ? RunKeys.OfMember(Settings.Queue, member.Read(command))
            : Settings.SkipsDuplicates ? RunKeys.OfContent(Settings.Queue, run)
            : null,
    };
}
