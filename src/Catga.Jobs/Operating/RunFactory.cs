using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Catga.Cluster;
using Catga.Execution;
using Catga.Jobs.Execution;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Catga.Startup;
using Catga.Tenancy;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Turns commands into runs, with the context of their caller.</summary>
internal sealed class RunFactory(
    IRunStore store,
    BackgroundHandlerRegistry handlers,
    CommandTargets targets,
    MessageSerializer serializer,
    CommandScope commands,
    CommandCallerResolver caller,
    LostMemberCheck lostMembers,
    PostponedCommandCheck postponed,
    IServiceProvider root,
    IOptions<JobOptions> options,
    RuntimeWarnings runtimeWarnings,
    TimeProvider clock,
    ILogger<RunFactory> logger,
    TenantDeclaration? tenants = null)
{
    // A run needs twice this until it is stored, excluding its content. The other half of the memory has the rest.
    private const long BytesPerRun = 400;

    // Start times are backdated, because a replica whose clock is behind would not claim the run when it is woken.
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MinStep = TimeSpan.FromMicroseconds(1);

    private readonly ConcurrentDictionary<Type, bool> _checkedTypes = new();
    private readonly Lock _lock = new();
    private DateTimeOffset _lastStart;

    /// <summary>Returns the services of a caller if they are those of a scope; otherwise null.</summary>
    internal IServiceProvider? ScopeOf(IServiceProvider services) => ReferenceEquals(services, root) ? null : services;

    /// <summary>Returns the headers that the caller with these services propagates.</summary>
    internal IReadOnlyDictionary<string, string> HeadersOf(IServiceProvider services) =>
        ScopeOf(services) is { } scope ? ContextHeaders.Collect(commands.Headers, scope) : commands.Headers;

    internal (BackgroundHandlerDescriptor Handler, string Content) Write(object command)
    {
        (BackgroundHandlerDescriptor handler, string content) =
            (FindHandler(command), serializer.SerializeForJob(command));
        lostMembers.CheckCommand(command);
        return (handler, content);
    }

    // After an error, the type stays unchecked, so each call fails.
    private bool CheckMembers(Type command)
    {
        if (UnserializedMemberDetector.DescribeLost(command) is { } lost)
            new WarningFilter(root).Warn(logger, WarningCode.MemberLost, lost);
        return true;
    }

    private BackgroundHandlerDescriptor FindHandler(object command)
    {
        ArgumentNullException.ThrowIfNull(command);
        _ = _checkedTypes.GetOrAdd(command.GetType(), static (type, self) => self.CheckMembers(type), this);

        return targets.Find(command.GetType()) is { } target && handlers.Find(target.Name) is { } handler
            ? handler
            : throw new InvalidOperationException(
                $"{command.GetType()} has no handler in this process, so it cannot be enqueued or scheduled. To run it "
                + "only in a worker, register the handler in both processes, and set Catga:Jobs:QueueLimits for its "
                + "queue to 0 in this one. Alternatively, enqueue an event in the outbox, which needs a handler only "
                + "in the worker.");
    }

    /// <summary>
    /// Creates the run of a command. Without a due time, it is enqueued now. Without an ID, it gets a new one. The
    /// services are those of the caller.
    /// </summary>
    internal CatgaResult<JobRun> Create(object command, DateTimeOffset? time, Guid? id, IServiceProvider services)
    {
        BackgroundHandlerDescriptor handler = FindHandler(command);
        postponed.Run(command, handler.Target);
        int limit = options.Value.MaxCommandBytes;
        if (serializer.SerializeWithin(command, limit) is not { } content)
        {
            return new CatgaError(
                ClusterErrorCodes.TooLarge,
                $"{handler.Target.Name} is larger than JobOptions.MaxCommandBytes ({limit}) or "
                + "MessageSerializerOptions.MaxPayloadBytes allows. Nothing was enqueued. Store large values "
                + "elsewhere, and put their ID in the command.");
        }

        lostMembers.CheckCommand(command);
        DateTimeOffset now = clock.GetUtcNow();
        JobRun run = new()
        {
            Id = id ?? store.Queues.CreateId(now),
            Job = "",
            Message = handler.Target.Name,
            Content = Encoding.UTF8.GetString(content),
            DueAt = time?.ToUniversalTime() ?? now,
            StartAt = time?.ToUniversalTime() ?? NextStart(now),
        };
        if (id == Guid.Empty)
            return CatgaError.Invalid("The run ID must not be empty. Pass null to generate one.");
        run = WithContext(run, services)
            .WithHidden(result: null, serializer.Annotate(content, command.GetType()));
        return handler.Enqueue(run with { HasOwnId = id is not null }, command);
    }

    /// <summary>Creates the run of a timer. It has no key, so that it can be overwritten in any state.</summary>
    internal CatgaResult<JobRun> CreateTimer(object command, DateTimeOffset time, Guid id, IServiceProvider services) =>
        Create(command, time: null, id, services).TryGetValue(out JobRun? run, out CatgaError? error)
            ? run with { DueAt = time.ToUniversalTime(), StartAt = time.ToUniversalTime(), Key = null }
            : error;

    /// <summary>Creates the runs of many commands, unless they cannot fit in the memory of this process.</summary>
    /// <returns>The runs, or an error and the command that has caused it.</returns>
    internal (CatgaResult<JobRun[]> Runs, object? Refused) CreateMany(
        object[] commands, Guid[]? ids, IServiceProvider services)
    {
        long limit = MemoryBudget.OfCall;
        long needed = commands.Length * BytesPerRun;
        var runs = new JobRun[needed > limit ? 0 : commands.Length];
        for (int index = 0; index < runs.Length && needed <= limit; index++)
        {
            CatgaResult<JobRun> run = Create(commands[index], time: null, ids?[index], services);
            if (!run.IsSuccess)
                return (run.Error, commands[index]);

            runs[index] = run.Value;
            needed += run.Value.Content.Length * (long)sizeof(char);
        }

        return needed <= limit ? (runs, null) : (new CatgaError(
            ClusterErrorCodes.TooLarge,
            $"{commands.Length} commands need more than {limit >> 20} MiB, which is half of this process's memory: "
            + $"{BytesPerRun} bytes each, plus twice their JSON. Nothing was enqueued. Split them into several calls."),
            commands[0]);
    }

    /// <summary>Warns if a run is stored outside a transaction, before the changes that it probably needs.</summary>
    internal void CheckUnsaved(JobRun run, IServiceProvider services)
    {
        try
        {
            if (!store.IsInTransaction && ScopeOf(services)?.GetService<IUnsavedChanges>() is { Exist: true })
            {
                runtimeWarnings.Warn(
                    WarningCode.EnqueuedBeforeSave,
                    $"{run.Message} is enqueued outside a transaction while the context has unsaved changes, so it can "
                    + "run before they are saved. Save first, or do both in a command handler.");
            }
        }
        catch (InvalidOperationException)
        {
            // The scope has ended, or another task of the application uses the context.
        }
    }

    private JobRun WithContext(JobRun run, IServiceProvider services)
    {
        IReadOnlyDictionary<string, string> headers = HeadersOf(services);
        run = run with
        {
            Headers = headers.Count == 0 ? null : headers,
            Caller = caller.Name,
            TraceParent = Activity.Current is { IdFormat: ActivityIdFormat.W3C } cause ? cause.Id : null,
        };

        // A timer from before the declaration can set itself again, and its tenant must still find it.
        return tenants is not null && tenants.Find(headers) is null
            && !(commands.Context.Run is ActiveRun own && TenantRuns.IsUnassigned(own.Run, tenants.Header))
            ? TenantRuns.WithoutTenant(run)
            : run;
    }

    // Each run of a process gets a distinct time, which keeps the order in every store, even if the clock is stopped.
    internal DateTimeOffset NextStart(DateTimeOffset now)
    {
        lock (_lock)
        {
            DateTimeOffset next = _lastStart + MinStep;
            return _lastStart = next > now - HeadStart && next <= now ? next : now - HeadStart;
        }
    }
}
