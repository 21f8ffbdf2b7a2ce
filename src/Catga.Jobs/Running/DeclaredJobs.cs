using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Cluster.Commands;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Running;

/// <summary>The jobs that the code of this application declares.</summary>
internal sealed class DeclaredJobs
{
    private readonly Dictionary<string, JobRecord> _jobs = new(StringComparer.Ordinal);
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;

    public DeclaredJobs(
        CommandTargets commands,
        RunRules rules,
        IEnumerable<AddedSchedule> added,
        MessageSerializer serializer,
        IOptions<MessageSerializerOptions> options,
        TimeProvider clock,
        ILogger<DeclaredJobs> logger)
    {
        (_clock, _logger) = (clock, logger);
        foreach (CommandTarget command in commands.All)
        {
            if (command.HandlerType.GetCustomAttribute<ScheduleAttribute>() is { } schedule)
                Add(Create(command, schedule, rules, options.Value.Json));
        }

        foreach (AddedSchedule schedule in added)
        {
            if (commands.Find(schedule.Command.GetType()) is not { } command)
            {
                throw new InvalidOperationException(
                    $"A schedule sends {schedule.Command.GetType()}, but this command has no handler. Call "
                    + "AddCatga().");
            }

            string content = Encoding.UTF8.GetString(serializer.Serialize(schedule.Command));
            Add(rules.CreateJob(schedule.Name ?? command.RecordedName, command.Name, content, schedule.Schedule));
        }
    }

    internal IReadOnlyCollection<string> Names => _jobs.Keys;

    /// <summary>
    /// Stores the jobs that are new or different. A pause stays. If the schedule has changed, the next run is counted
    /// from now.
    /// </summary>
    internal async Task SaveAsync(IJobStore store, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        foreach (JobRecord[] some in names.Select(name => _jobs[name]).Chunk(500))
        {
            bool isSaved = false;
            while (!isSaved)
            {
                Dictionary<string, JobRecord> stored =
                    (await store.FindJobsAsync([.. some.Select(job => job.Name)], cancellationToken)
                        .ConfigureAwait(false)).ToDictionary(job => job.Name, StringComparer.Ordinal);
                JobRecord[] changed =
                [
                    .. some
                        .Select(job => JobRecords.Merge(stored.GetValueOrDefault(job.Name), job, _clock.GetUtcNow()))
                        .OfType<JobRecord>(),
                ];
                isSaved = changed.Length == 0
                    || await store.SaveAsync(new() { Jobs = changed }, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static JobRecord Create(
        CommandTarget command, ScheduleAttribute schedule, RunRules rules, JsonSerializerOptions json)
    {
        if (NeedsValues(json.GetTypeInfo(command.Type)) is { } member)
        {
            throw new InvalidOperationException(
                $"The handler of {command.Type} has a [Schedule], but the command needs a value for {member}. Remove "
                + "the attribute, and call AddSchedule with the command and its values.");
        }

        string name = schedule.Name ?? command.RecordedName;
        return rules.CreateJob(name, command.Name, "{}", new JobSchedule(schedule.Schedule)
        {
            TimeZone = schedule.TimeZone,
            CatchUpWithin = TimeSpan.FromMinutes(schedule.CatchUpMinutes),
            RunsAllMissed = schedule.RunsAllMissed,
            ChosenAttempts = schedule.ChosenAttempts,
        });
    }

    private static string? NeedsValues(JsonTypeInfo contract) =>
        contract.Properties.FirstOrDefault(member =>
            member.IsRequired || member.AssociatedParameter is { HasDefaultValue: false })?.Name;

    private void Add(JobRecord job)
    {
        if (JobRecords.FindMistake(job, _clock.GetUtcNow()) is { } mistake)
            throw new InvalidOperationException($"The job \"{job.Name}\" is wrong. {mistake}");
        if (ScheduleDoubts.Find(job.Schedule) is { } doubt)
            JobLog.HasTwoMeanings(_logger, job.Name, job.Schedule, doubt);
        if (!_jobs.TryAdd(job.Name, job))
        {
            throw new InvalidOperationException(
                $"Two jobs have the name {job.Name}. Give one of them another name, with the property Name of "
                + "[Schedule] or the argument of AddSchedule.");
        }
    }
}

/// <summary>A schedule that the application has registered with <c>AddSchedule</c>.</summary>
internal sealed record AddedSchedule(string? Name, object Command, JobSchedule Schedule);
