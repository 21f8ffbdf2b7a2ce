using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Catga.Execution;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Execution;

/// <summary>The jobs that the code of this application declares.</summary>
internal sealed class DeclaredJobs
{
    private readonly Dictionary<string, JobRecord> _jobs = new(StringComparer.Ordinal);

    /// <summary>Each job, as it was when this process last saw its own schedule in the store.</summary>
    private readonly ConcurrentDictionary<string, JobRecord> _lastSeenWithOwnSchedule = new(StringComparer.Ordinal);
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private Task _lastSave = Task.CompletedTask;

    public DeclaredJobs(
        CommandTargets commands,
        BackgroundHandlerRegistry handlers,
        LostMemberCheck lostMembers,
        IEnumerable<AddedSchedule> added,
        MessageSerializer serializer,
        IOptions<MessageSerializerOptions> options,
        TimeProvider clock,
        ILogger<DeclaredJobs> logger)
    {
        _clock = clock;
        _logger = logger;
        foreach (CommandTarget command in commands.All)
        {
            if (command.HandlerType.GetCustomAttribute<ScheduleAttribute>() is { } schedule)
                Add(Create(command, schedule, handlers, options.Value.Json));
        }

        foreach (AddedSchedule schedule in added)
        {
            if (commands.Find(schedule.Command.GetType()) is not { } command)
            {
                throw new InvalidOperationException(
                    $"A schedule sends {schedule.Command.GetType()}, but this command has no handler. Call "
                    + "AddCatga().");
            }

            string content = serializer.SerializeForJob(schedule.Command);
            lostMembers.CheckCommand(schedule.Command);
            Add(handlers.CreateJob(schedule.Name ?? command.RecordedName, command.Name, content, schedule.Schedule));
        }
    }

    internal IReadOnlyCollection<string> Names => _jobs.Keys;

    /// <summary>
    /// Stores the jobs that are new or different. A paused job stays paused. If the schedule has changed, the next run
    /// is counted from now.
    /// </summary>
    internal async Task SaveAsync(IJobStore store, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        // Several services call this at startup. If two of them inserted a job, EF Core would log an error.
        TaskCompletionSource save = new();
        try
        {
            await Interlocked.Exchange(ref _lastSave, save.Task).WaitAsync(cancellationToken).ConfigureAwait(false);
            foreach (JobRecord[] some in names.Select(name => _jobs[name]).Chunk(500))
            {
                for (bool isSaved = false; !isSaved;)
                    isSaved = await TrySaveAsync(store, some, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            save.SetResult();
        }
    }

    private async Task<bool> TrySaveAsync(IJobStore store, JobRecord[] jobs, CancellationToken cancellationToken)
    {
        Dictionary<string, JobRecord> stored =
            (await store.FindJobsAsync([.. jobs.Select(job => job.Name)], cancellationToken).ConfigureAwait(false))
            .ToDictionary(job => job.Name, StringComparer.Ordinal);
        bool IsRescheduled(JobRecord job) => stored.TryGetValue(job.Name, out JobRecord? old)
            && (old.Schedule, old.TimeZone) != (job.Schedule, job.TimeZone);

        List<JobRecord> changed = [];
        foreach (JobRecord own in jobs)
        {
            if (JobRecordFactory.Merge(stored.GetValueOrDefault(own.Name), own, _clock.GetUtcNow()) is not { } job)
                continue;

            changed.Add(
                IsRescheduled(job) ? await CatchUpAsync(store, job, cancellationToken).ConfigureAwait(false) : job);
        }

        if (changed.Count > 0
            && !await store.SaveAsync(new() { Jobs = changed }, cancellationToken).ConfigureAwait(false))
        {
            return false;
        }

        foreach (JobRecord job in changed.Where(IsRescheduled))
            JobLog.Rescheduled(_logger, job.Name, job.Schedule, stored[job.Name].Schedule, job.NextRun);
        foreach (JobRecord job in stored.Values.Concat(changed))
            _lastSeenWithOwnSchedule[job.Name] = job;
        return true;
    }

    // A run of this process's schedule may have been due while the schedule of another one was in force.
    private async Task<JobRecord> CatchUpAsync(IJobStore store, JobRecord job, CancellationToken cancellationToken)
    {
        if (job.IsPaused || _lastSeenWithOwnSchedule.GetValueOrDefault(job.Name) is not { NextRun: { } due } before)
            return job;

        if (job.LastRunId is not { } id || id == before.LastRunId)
            return job with { NextRun = due };

        if (await store.FindRunsAsync([id], cancellationToken).ConfigureAwait(false) is not [var last]
            || !JobTiming.TryRead(job.Schedule, job.TimeZone, due, out JobTiming? timing, out _))
        {
            return job;
        }

        // A database drops digits, so a stored run can lie just before the due time for which it was planned.
        DateTimeOffset planned = last.DueAt.AddMilliseconds(1);
        return job with { NextRun = planned < due ? due : timing.Next(planned, due) };
    }

    private static JobRecord Create(
        CommandTarget command, ScheduleAttribute schedule, BackgroundHandlerRegistry handlers,
        JsonSerializerOptions json)
    {
        if (NeedsValues(json.GetTypeInfo(command.Type)) is { } member)
        {
            throw new InvalidOperationException(
                $"The {command.Type} handler has a [Schedule], but the command requires a value for {member}. Remove "
                + "the attribute, and call AddSchedule with the command and its values.");
        }

        string name = schedule.Name ?? command.RecordedName;
        return handlers.CreateJob(name, command.Name, "{}", new JobSchedule(schedule.Schedule)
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
        if (JobRecordFactory.FindMistake(job, _clock.GetUtcNow()) is { } mistake)
            throw new InvalidOperationException($"The job \"{job.Name}\" is invalid. {mistake}");
        if (!_jobs.TryAdd(job.Name, job))
        {
            throw new InvalidOperationException(
                $"Two jobs have the name {job.Name}. Rename one of them with the Name property of [Schedule] or the "
                + "name argument of AddSchedule.");
        }
    }
}

/// <summary>A schedule that the application has registered with <c>AddSchedule</c>.</summary>
internal sealed record AddedSchedule(string? Name, object Command, JobSchedule Schedule);
