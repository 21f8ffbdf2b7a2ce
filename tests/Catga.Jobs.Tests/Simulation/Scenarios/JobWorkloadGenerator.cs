using System.Collections.Concurrent;
using Catga.Cluster;
using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Adds, repeats, stops and retries work on random processes, and records the results.</summary>
internal sealed class JobWorkloadGenerator(SimulationContext world, ProcessFaultInjector fleet)
{
    private readonly ConcurrentQueue<Task> _calls = new();

    internal required bool HasPoison { get; init; }

    internal void Act()
    {
        TrackedWorkItem? old = world.Assignments.GetValueOrDefault(world.Assignments.Count - world.Next(6));
        switch (old switch
        {
            { Kind: Kind.Timer } => world.Choose(-1, -2, -3, -3),
            { Kind: not Kind.Event, KillsProcess: false } => world.Next(12),
            _ => -1,
        })
        {
            case -2:
                Ask(old!, Verb.CancelTimer, "cancel the timer of", async (_, jobs) =>
                    (await jobs.CancelTimerAsync(old!.Key, SimulatedApplication.Timer)).Error);
                break;
            case -3:
                AddNew(Kind.Timer);
                break;
            case 0 or 1:
                Add(old!, Verb.Add);
                break;
            case 2 or 3:
                Ask(old!, Verb.Stop, "stop", async (_, jobs) => (await jobs.StopRunAsync(old!.Id)).Error);
                break;
            case 4:
                Ask(old!, Verb.Stop, "cancel", async (_, jobs) => (await jobs.CancelAsync(old!.Id)).Error);
                break;
            case 5:
                Ask(old!, Verb.AddOtherCommand, "schedule another command with the id of", async (scope, jobs) =>
                    (await jobs.SendAtAsync(new Other(old!.Number), Soon(scope), old.Id)).Error);
                break;
            case 6:
                TrackedWorkItem any = world.Assignments[1 + world.Next(world.Assignments.Count)];
                Ask(any, Verb.Retry, "retry", async (_, jobs) => (await jobs.RetryRunAsync(any.Id)).Error);
                Ask(work: null, Verb.Add, "run the job", async (_, jobs) => (await jobs.RunNowAsync(SimulatedApplication.Job)).Error);
                break;
            default:
                AddNew(world.Choose([.. Enum.GetValues<Kind>(), Kind.Plain, Kind.Keyed, Kind.Event]));
                break;
        }
    }

    /// <summary>Pauses the job, so that no new work wakes a process, and waits for the calls that can still return.</summary>
    internal async Task EndAsync()
    {
        for (bool isPaused = false; !isPaused; await world.PassAsync(TimeSpan.FromMilliseconds(500)))
        {
            Ask(work: null, Verb.Stop, "pause the job", async (_, jobs) =>
            {
                CatgaResult<Unit> result = await jobs.PauseAsync(SimulatedApplication.Job);
                isPaused = result.IsSuccess;
                return result.Error;
            });
            await Task.WhenAll(_calls);
        }
    }

    internal DateTimeOffset Soon(IServiceProvider scope) => scope.GetRequiredService<TimeProvider>().GetUtcNow() + world.UpTo(3);

    private void AddNew(Kind kind)
    {
        for (int count = kind is Kind.Limited or Kind.Keyed && world.Chance(0.2) ? 4 : 1; count > 0; count--)
        {
            int number = world.Assignments.Count + 1;
            bool kills = HasPoison && number == 5;
            TrackedWorkItem work = world.Assignments[number] = new(number, kills ? world.Choose(Kind.Event, Kind.Plain) : kind)
            {
                Key = world.Choose("x", "y"),
                Duration = world.UpTo(kind == Kind.Event ? 0.7 : world.Choose(0.2, 4)),
                Failures = world.Chance(0.15) ? world.Choose(1, kind is Kind.Limited or Kind.Keyed ? SimulatedApplication.Attempts : 1) : 0,
                KillsProcess = kills,
                HoldsQueue = kind == Kind.Limited && world.Chance(0.2),
                DueHandlers = [.. fleet.StartedHandlers.Keys.Order(StringComparer.Ordinal)],
            };
            if (work.Kind == Kind.Plain && world.Chance(0.3))
            {
                AddWithoutQueue(work);
                continue;
            }

            Add(work, world.Chance(0.1) ? Verb.AddAndRollBack : Verb.Add);
            if (work.Kind == Kind.Plain && world.Chance(0.3))
                Add(work, Verb.Add);
            if (work.Kind == Kind.Export && fleet.Serving is [_, ..] serving)
                _ = Task.Run(() => AwaitResultAsync(work, serving[^1]));
        }
    }

    private async Task AwaitResultAsync(TrackedWorkItem work, SimulatedProcess replica)
    {
        await replica.WaitAsync(TimeSpan.FromMilliseconds(500), CancellationToken.None);
        if (await replica.Services.GetRequiredService<IJobScheduler>().WaitForResultAsync<long>(work.Id) is { IsSuccess: true } result)
            work.AwaitedResults.Enqueue(result.Value);
    }

    private void Add(TrackedWorkItem work, Verb verb)
    {
        bool isDelayed = work.Kind == Kind.Timer || (work.Kind is not (Kind.Keyed or Kind.Event or Kind.Export) && world.Chance(0.5));
        bool rollsBack = verb == Verb.AddAndRollBack;
        bool inHandler = rollsBack || work.Kind == Kind.Event || world.Chance(0.3);
        Ask(work, verb, (isDelayed ? "schedule" : "enqueue") + (inHandler ? " in a handler" : ""), async (scope, jobs) =>
        {
            DateTimeOffset? time = isDelayed ? Soon(scope) : null;
            return inHandler
                ? (await scope.GetRequiredService<ISender>().SendAsync(new Order(work.Number, time, rollsBack))).Error
                : await jobs.AddAsync(work, time);
        });
    }

    // A replica of the previous release can do this during a rolling upgrade.
    private void AddWithoutQueue(TrackedWorkItem work) => Ask(work, Verb.Add, "store without a queue", async (scope, _) =>
    {
        DateTimeOffset due = Soon(scope);
        JobRun run = new()
        {
            Id = work.Id,
            Job = "",
            Message = typeof(PlainCommand).FullName!,
            Content = $$"""{"number":{{work.Number}}}""",
            DueAt = due,
            StartAt = due,
        };
        IRunStore store = scope.GetRequiredService<IRunStore>();
        return await store.FindRunsAsync([run.Id]) is [] && await store.SaveAsync(new() { Runs = [run] })
            ? null
            : CatgaError.Conflict("The ID is in use.");
    });

    private void Ask(TrackedWorkItem? work, Verb verb, string what, Func<IServiceProvider, IJobScheduler, Task<CatgaError?>> ask)
    {
        if (Ask(verb, $"{what} {work}", ask) is { } call)
            work?.Calls.Enqueue(call);
    }

    /// <summary>Starts a call on any process; returns null if no process is serving.</summary>
    internal Call? Ask(Verb verb, string what, Func<IServiceProvider, IJobScheduler, Task<CatgaError?>> ask)
    {
        if (fleet.Serving is not [_, ..] serving)
            return null;

        SimulatedProcess replica = world.Choose(serving);
        Call call = new(verb, world.Time.Now);
        _calls.Enqueue(Task.WhenAny(Task.Run(AskAsync), replica.Ended));
        return call;

        async Task AskAsync()
        {
            world.Note($"{replica} is asked to {what}");
            try
            {
                await using AsyncServiceScope scope = replica.Services.CreateAsyncScope();
                CatgaError? error = await ask(scope.ServiceProvider, scope.ServiceProvider.GetRequiredService<IJobScheduler>());
                if (error?.Code != ClusterErrorCodes.OutcomeUnknown)
                    (call.IsAccepted, call.Ended, call.EndedMoment) = (error is null, world.Time.Now, world.Moment());
                world.Note($"{replica} answers {error?.Code ?? "yes"}: {what}");
            }
            catch (Exception failure)
            {
                world.Note($"{replica} fails to {what}: {failure.Message}");
            }
        }
    }
}
