using System.Diagnostics.CodeAnalysis;
using Catga.Background;
using Catga.Cluster;
using Catga.Delivery;
using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Migration;
using Catga.Jobs.Operating;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;
using Catga.Jobs.Scheduling;
using Catga.Jobs.Stores;
using Catga.Messaging;
using Catga.Settings;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs;

/// <summary>Registers scheduled jobs, delayed commands and queues.</summary>
public static class JobRegistrationExtensions
{
    /// <summary>
    /// Schedules the commands whose handlers have a <see cref="ScheduleAttribute"/>, and registers
    /// <see cref="IJobScheduler"/>. The cluster leader, or one of the processes that share a database, schedules the
    /// jobs. All replicas execute their runs.
    /// </summary>
    /// <remarks>
    /// Jobs are stored in the replicated store or the application's database, or in memory if the application has
    /// neither.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddJobs(this IServiceCollection services, Action<JobOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (configure is not null)
            services.Configure(configure);
        if (services.Any(service => service.ServiceType == typeof(Scheduler)))
            return services;

        services.AddCommandExecutor();
        StalledWorkMonitor.AddTo(services);
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, JobRequestJson.Default));
        services.TryAddSingleton<IRunStore, InMemoryJobStore>();
        AddScheduler(services);
        services.AddSingleton(static provider => new CurrentRun(provider.GetRequiredService<CommandScope>()));
        AddParts(services);
        services.AddHostedService<RunMigrationService>();
        services.AddSingleton(CreateHost);
        services.AddHostedService<QueueHost>();
        services.AddHostedService<BatchWatcher>();
        services.AddHostedService<HandlerRegistrationService>();
        services.AddHostedService(static provider => provider.GetRequiredService<PreStartupJobBuffer>());
        services.AddSingleton<IStartupCheck, QueueConfigurationCheck>()
            .AddSingleton<IStartupCheck, RunEventHandlerCheck>();
        ProcessPart.AddTo(services, ProcessPartKind.Jobs, Describe);
        AddOptions(services);
        return services
            .AddRequest<ChangeJob, Unit, JobChangeHandler>()
            .AddRequest<EnqueueRun, Unit, RunChangeHandler>()
            .AddRequest<EnqueueRuns, Unit, BulkEnqueueHandler>()
            .AddRequest<EnqueueBatch, Unit, BatchHandler>()
            .AddRequest<StopBatch, Unit, BatchHandler>()
            .AddRequest<PauseQueue, Unit, QueuePauseHandler>()
            .AddRequest<HoldQueue, Unit, QueueHolds>()
            .AddRequest<ChangeTimer, Unit, TimerHandler>()
            .AddRequest<TryCancelTimer, bool, TimerHandler>()
            .AddRequest<ReadOutcomes, IReadOnlyList<RunOutcome>, RunReader>()
            .AddRequest<ChangeRun, Unit, RunChangeHandler>()
            .AddRequest<ChangeRuns, int, BulkRunChanger>()
            .AddRequest<SearchBatchItems, IReadOnlyList<JobRun>, BatchItemHandler>()
            .AddRequest<ChangeBatchItems, int, BatchItemHandler>()
            .AddRequest<ContinueBulkChange, BulkChangeProgress, BulkChangeTracker>()
            .AddRequest<ReadJobs, IReadOnlyList<JobRecord>, RunReader>()
            .AddRequest<ReadRuns, IReadOnlyList<JobRun>, RunReader>()
            .AddRequest<SearchRuns, IReadOnlyList<JobRun>, RunReader>()
            .AddRequest<ReadQueues, IReadOnlyList<QueueStatus>, RunReader>()
            .AddRequest<LocateRuns, IReadOnlyList<RunPlace>, TenantRunHandler>()
            .AddRequest<SearchTenantRuns, IReadOnlyList<JobRun>, TenantRunHandler>()
            .AddRequest<ChangeTenantRuns, int, TenantRunHandler>()
            .AddRequest<ExchangeHandlers, IReadOnlyList<string>, HandlerDirectory>()
            .AddRequest<ExchangeRuns, ExchangedRuns, QueueCoordinator>()
            .AddRequest<Beat, IReadOnlyList<RunClaim>, QueueCoordinator>();
    }

    /// <summary>Sends a command on a schedule. Also calls <see cref="AddJobs"/>.</summary>
    /// <typeparam name="TResponse">The response type. The response is discarded.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="command">The command to send.</param>
    /// <param name="schedule">When to send it.</param>
    /// <param name="name">
    /// The unique job name. Required if the application schedules the same command more than once. Default: the command
    /// name.
    /// </param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddSchedule<TResponse>(
        this IServiceCollection services, IRequest<TResponse> command, JobSchedule schedule, string? name = null)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(schedule);
        services.AddSingleton(new AddedSchedule(name, command, schedule));
        return services.AddJobs();
    }

    /// <summary>Sends a command at a fixed interval. Also calls <see cref="AddJobs"/>.</summary>
    /// <typeparam name="TResponse">The response type. The response is discarded.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="command">The command to send.</param>
    /// <param name="every">The interval between runs; at least 1 second.</param>
    /// <param name="name">The unique job name. Default: the command name.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddSchedule<TResponse>(
        this IServiceCollection services, IRequest<TResponse> command, TimeSpan every, string? name = null) =>
        services.AddSchedule(command, JobSchedule.Every(every), name);

    private static void AddParts(IServiceCollection services) => services
        .AddSingleton<JobSignals>()
        .AddSingleton<BackgroundHandlerRegistry>()
        .AddSingleton<DeclaredJobs>()
        .AddSingleton<ActiveRuns>()
        .AddSingleton<StoredCommandReader>()
        .AddSingleton<UnreadableWorkFinder>()
        .AddSingleton<UnreadableWorkMonitor>()
        .AddSingleton<JobAttempt>()
        .AddSingleton<RunCommandSender>()
        .AddSingleton<JobHistoryTrimmer>()
        .AddSingleton<JobWriter>()
        .AddSingleton<RunCompleter>()
        .AddSingleton<JobOverlapGuard>()
        .AddTransient<DueJobPlanner>()
        .AddSingleton<Scheduler>()
        .AddSingleton<UnqueuedRunMover>()
        .AddSingleton<CustomJobStoreImporter>()
        .AddSingleton<StoreAccessRouter>()
        .AddSingleton<ConcurrencyKeyScheduler>()
        .AddSingleton<QueueCoordinator>()
        .AddSingleton<Heartbeat>()
        .AddSingleton<RunRescue>()
        .AddSingleton<QueueStatusReader>()
        .AddSingleton<DeclaredJobMonitor>()
        .AddSingleton<QueueMaintainer>()
        .AddSingleton<QueueMetrics>()
        .AddSingleton<QueueHealthReporter>()
        .AddSingleton<StandbyJobPlanner>()
        .AddSingleton<HandlerDirectory>()
        .AddSingleton<RunningProcessRegistry>()
        .AddSingleton<DuplicateRunIdPolicy>()
        .AddSingleton<DeliveryEnqueuer>()
        .AddSingleton<IDeliveryQueue>(static provider => provider.GetRequiredService<DeliveryEnqueuer>())
        .AddSingleton<IRunEventFactory, RunEventFactory>()
        .AddSingleton<RunFactory>()
        .AddSingleton<PreStartupJobBuffer>()
        .AddSingleton<PostponedCommandCheck>()
        .AddSingleton<JobChangeHandler>()
        .AddSingleton<RunChangeHandler>()
        .AddSingleton<BulkRunChanger>()
        .AddSingleton<BulkChangeTracker>()
        .AddSingleton<BulkEnqueueHandler>()
        .AddSingleton<BatchItemHandler>()
        .AddSingleton<BatchFactory>()
        .AddSingleton<BatchHandler>()
        .AddSingleton<BatchUnpacker>()
        .AddSingleton<QueuePauseHandler>()
        .AddSingleton<QueueHolds>()
        .AddSingleton<IQueueHolds>(static provider => provider.GetRequiredService<QueueHolds>())
        .AddSingleton<QueueRateLimiters>()
        .AddSingleton<NextRunClaimPolicy>()
        .AddSingleton<TimerHandler>()
        .AddSingleton<RunResultSerializer>()
        .AddSingleton<RunCompletionPoller>()
        .AddSingleton<RunResultWaiter>()
        .AddSingleton<ClockSkewRepair>()
        .AddSingleton<TenantRunHandler>()
        .AddSingleton<RunReader>();

    private static void AddScheduler(IServiceCollection services) => services
        .AddTransient<JobRequestSender>()
        .AddTransient<RunEnqueuer>()
        .AddTransient<TimerScheduler>()
        .AddTransient<RunSearcher>()
        .AddTransient<JobScheduler>()
        .TryAddTransient(TenantJobScheduler.Create);

    private static void AddOptions(IServiceCollection services)
    {
        SettingsSection.AddTo<JobOptions>(services, "Jobs");
        services.AddOptions<JobOptions>()
            .Validate(
                static options => options.KeptRuns is >= 1 and <= 1_000,
                "JobOptions.KeptRuns must be between 1 and 1,000.")
            .Validate(
                static options => options.KeptDelayedCommands is >= 1 and <= 100_000,
                "JobOptions.KeptDelayedCommands must be between 1 and 100,000.")
            .Validate(
                static options => options.QueueLimits.Values.All(limit => limit is >= 0 and <= 1_000),
                "Each value in JobOptions.QueueLimits must be between 0 and 1,000.")
            .Validate(
                static options => options.TotalQueueLimits.Values.All(limit => limit >= 1),
                "Each value in JobOptions.TotalQueueLimits must be at least 1.")
            .Validate(
                static options => options.QueueRatesPerHour.Values.All(JobOptions.IsRate),
                "Each value in JobOptions.QueueRatesPerHour must be between 1 and 3,600,000.")
            .Validate(
                static options => options.MaxConcurrency is null or >= 1,
                "JobOptions.MaxConcurrency must be at least 1.")
            .Validate(static options => options.MaxCommandBytes >= 1, "JobOptions.MaxCommandBytes must be at least 1.")
            .Validate(
                static options => options.IdWindow is { Ticks: >= 0, TotalDays: <= 365 },
                "JobOptions.IdWindow must be between zero and 365 days.")
            .Validate(
                static options => options.StopTimeout is { Ticks: >= 0, TotalDays: <= 1 },
                "JobOptions.StopTimeout must be between zero and 1 day.")
            .ValidateOnStart();
    }

    private static IServiceCollection AddRequest<TRequest, TResponse,
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THandler>(
        this IServiceCollection services)
        where TRequest : IRequest<TResponse>
        where THandler : class, IRequestHandler<TRequest, TResponse> =>
        services
            .AddRequestHandler<TRequest, TResponse, THandler>(ServiceLifetime.Singleton)
            .AddPipelineBehavior<TRequest, TResponse, OnJobNodeBehavior<TRequest, TResponse>>(
                BehaviorOrder.Forward, ServiceLifetime.Singleton);

    private static string Describe(IServiceProvider provider)
    {
        IReadOnlyCollection<string> jobs = provider.GetRequiredService<DeclaredJobs>().Names;
        string place = provider.GetService<IClusterCoordinator>() is not null ? "on the leader"
            : provider.GetRequiredService<IRunStore>() is ISharedJobStore ? "in the process that holds their lease"
            : "in this process";
        BackgroundHandlerRegistry handlers = provider.GetRequiredService<BackgroundHandlerRegistry>();
        JobOptions options = provider.GetRequiredService<IOptions<JobOptions>>().Value;
        IEnumerable<string> queues = handlers.Queues.Select(queue =>
            options.QueueLimits.TryGetValue(queue, out int limit) && limit == 0 ? $"{queue} (only enqueues)" : queue);
        return $"planned {place}; " + (jobs.Count == 0 ? "no schedules" : $"schedules: {StartupReport.List(jobs)}")
            + $"; queues for work: {StartupReport.List(queues)}";
    }

    private static IHostedService CreateHost(IServiceProvider provider)
    {
        if (provider.GetService<IClusterCoordinator>() is not { } coordinator)
            return ActivatorUtilities.CreateInstance<StandaloneSchedulerService>(provider);

        if (provider.GetRequiredService<IRunStore>() is InMemoryJobStore)
        {
            JobLog.OnlyInMemory(new WarningFilter(provider)
                .For(WarningCode.JobsInMemory, provider.GetRequiredService<ILogger<LeaderSchedulerTask>>()));
        }

        return ActivatorUtilities.CreateInstance<LeaderSchedulerTask>(provider, coordinator);
    }
}
