using Catga.Compatibility;
using Catga.Jobs.Execution;
using Catga.Jobs.Operating;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Jobs.Compatibility;

/// <summary>Maps the defaults version that an application uses to its job rules and services.</summary>
internal static class JobDefaultsByVersion
{
    internal static void AddTo(IServiceCollection services) => services
        .AddSingleton(static provider =>
            ForJobs(provider.GetRequiredService<SelectedDefaultsVersion>(), provider.GetRequiredService<IRunStore>()))
        .AddSingleton<UnqueuedDueRunFinder>()
        .AddSingleton<ISchedulerRunSource, UnqueuedRuns>()
        .AddSingleton<IHandlerRetirement, HandlerRetirement>();

    private static JobDefaults ForJobs(SelectedDefaultsVersion chosen, IRunStore store) => new(
        QueuesAllRuns: chosen.AreNew && store.WhyNoQueues is null,
        EachProcessPlans: chosen.AreNew && store is ISharedJobStore && store.WhyNoQueues is null,
        LeaderTakesLease: chosen.HasOneCall,
        TreatsRunsAlike: chosen.AreNew,
        HasJitter: chosen.AreNew,
        KeepsSingleAttempt: chosen.AreNew,
        RefusesLateSuccesses: chosen.AreNew,
        RefusesRenamedMembers: chosen.AreStrict,
        RefusesStoppingIds: chosen.AreNew,
        ExpectsReusedIds: chosen.AreStrict,
        NamesUnsavedChanges: chosen.AreNew,
        ProtectsDeclaredJobs: chosen.AreNew,
        StopsWithHost: chosen.AreNew,
        IdleReplicaTakesNoRuns: chosen.AreNew,
        RecordsHandlers: chosen.AreNew || (chosen.AreStrict && store is ISharedJobStore),
        KeepsRecordsOfHandlers: chosen.AreNew,
        NeedsRecordsOfHandlers: chosen.AreNew,
        ChecksMarkedEvents: chosen.AreNew,
        IsolatesPoisonEvents: chosen.AreNew);
}
