using System.Collections.Concurrent;
using Catga.EntityFrameworkCore;
using Catga.Inbox;
using Catga.Jobs.Tests.Harness;
using Catga.Store;
using Catga.TestKit.Logs;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Jobs.Tests.Scheduling;

/// <summary>An application with the individual calls.</summary>
internal sealed class SchedulerTestApplication(Action<DbContextOptionsBuilder>? database) : IAsyncDisposable
{
    private readonly LogLineRecorder _log = new();
    private IHost? _host;
    private TestCluster? _cluster;

    internal static CancellationToken TestToken => TestContext.Current.CancellationToken;

    internal Func<string, CancellationToken, Task<CatgaError?>> Act { get; set; } =
        static (_, _) => Task.FromResult<CatgaError?>(null);

    internal Action<IServiceCollection>? More { get; init; }

    internal ConcurrentQueue<string> CallLog { get; } = [];

    internal TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal TestCluster Cluster => _cluster!;

    internal FakeTimeProvider Clock => _cluster?.Clock ?? (field ??= new());

    /// <summary>The services of the only process, or of a follower.</summary>
    internal IServiceProvider Services => _host?.Services ?? Cluster.Nodes[^1].Services;

    internal IJobScheduler Jobs => Services.GetRequiredService<IJobScheduler>();

    internal IRunStore Store => (_host?.Services ?? Cluster.Leader.Services).GetRequiredService<IRunStore>();

    internal string Log => string.Join('\n', _log.Lines);

    /// <summary>Starts one process without a cluster. Its clock moves only when the test advances it.</summary>
    internal async Task<SchedulerTestApplication> StartAsync()
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(["--environment=Production"]);
        Register(builder.Services.AddSingleton<TimeProvider>(Clock));
        _host = builder.Build();
        await _host.StartAsync(TestToken);
        return this;
    }

    /// <summary>Starts two nodes, with the replicated store if there is no database.</summary>
    internal async Task<SchedulerTestApplication> StartClusterAsync()
    {
        _cluster = await TestCluster.StartAsync(
            services => Register(database is null ? services.AddReplicatedStore() : services), nodes: 2, TestToken);
        return this;
    }

    internal Task StopAsync() => _host!.StopAsync(TestToken);

    internal async Task<CatgaResult<Unit>> SendAsync(ICommand command)
    {
        await using AsyncServiceScope scope = Services.CreateAsyncScope();
        return await scope.ServiceProvider.GetRequiredService<ISender>().SendAsync(command, TestToken);
    }

    internal async Task<Guid> SendLaterAsync(ICommand command, TimeSpan delay = default, Guid? id = null) =>
        (await Jobs.SendAtAsync(command, Clock.GetUtcNow() + delay, id, TestToken)).GetValueOrThrow();

    internal async Task<JobRun?> FindAsync(Guid id) => (await Store.FindRunsAsync([id], TestToken)).SingleOrDefault();

    internal async Task<int> CountAsync(JobRunState state) =>
        (await Store.FindRunsAsync(state, 10_000, TestToken)).Count;

    /// <summary>Describes a delayed command that an earlier version of the application has stored.</summary>
    internal JobRun Stored(string message, string content) => new()
    {
        Id = Guid.NewGuid(),
        Job = "",
        Queue = BackgroundAttribute.DefaultQueue,
        Message = message,
        Content = content,
        DueAt = Clock.GetUtcNow().AddMinutes(-1),
        StartAt = Clock.GetUtcNow().AddMinutes(-1),
    };

    internal Task WaitForAsync(string entry, int times = 1, double step = 0) =>
        UntilAsync(
            $"{times} times {entry}", () => Task.FromResult(CallLog.Count(each => each == entry) >= times), step);

    internal Task WaitForLogAsync(string text, double step = 0) =>
        UntilAsync(text, () => Task.FromResult(Log.Contains(text, StringComparison.Ordinal)), step);

    /// <summary>Waits for a condition, and advances the clock by <c>step</c> seconds before each check.</summary>
    internal Task UntilAsync(string what, Func<Task<bool>> condition, double step = 0) => Poll.UntilAsync(
        what,
        () =>
        {
            Clock.Advance(TimeSpan.FromSeconds(step));
            return condition();
        },
        describe: () => string.Join('\n', _log.Lines.TakeLast(5)));

    public async ValueTask DisposeAsync()
    {
        Gate.TrySetResult();
        await (_host?.StopAsync(CancellationToken.None) ?? Task.CompletedTask);
        _host?.Dispose();
        await (_cluster?.DrainAndDisposeAsync() ?? Task.CompletedTask);
        _log.Dispose();
    }

    private void Register(IServiceCollection services)
    {
        services.AddSingleton(this)
            .AddLogging(logging => logging.ClearProviders().AddProvider(_log).SetMinimumLevel(LogLevel.Warning))
            .AddRequestHandler<Note, Unit, OfficeHandler>()
            .AddRequestHandler<Change, Unit, OfficeHandler>()
            .AddRequestHandler<Bill, Unit, OfficeHandler>()
            .AddPipelineBehavior<Change, Unit, TransactionalBehavior<Change, Unit>>(BehaviorOrder.Transaction)
            .AddPipelineBehavior<Bill, Unit, TransactionalBehavior<Bill, Unit>>(BehaviorOrder.Transaction)
            .AddPipelineBehavior<Bill, Unit, InboxBehavior<Bill, Unit>>(BehaviorOrder.Inbox)
            .AddJobs()
            .AddHealthChecks();
        More?.Invoke(services);
        if (database is null)
            return;

        services.AddDbContext<OfficeContext>(database).AddCatgaEntityFramework<OfficeContext>();
        DbContextOptionsBuilder<OfficeContext> options = new();
        database(options);
        using OfficeContext context = new(options.Options);
        context.Database.EnsureCreated();
    }
}

internal sealed class OfficeContext(DbContextOptions<OfficeContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

/// <summary>A command without a transaction.</summary>
[MessageName("office.note")]
internal sealed record Note(string Text) : ICommand;

/// <summary>A command with a transaction.</summary>
internal sealed record Change(string Text) : ICommand;

[MessageName("office.bill")]
internal sealed record Bill(Guid MessageId, int AmountInCents) : ICommand, IIdentified;

internal sealed class OfficeHandler(SchedulerTestApplication office)
    : IRequestHandler<Note, Unit>, IRequestHandler<Change, Unit>, IRequestHandler<Bill, Unit>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(Note request, CancellationToken cancellationToken) =>
        ActAsync(request.Text, cancellationToken);

    public ValueTask<CatgaResult<Unit>> HandleAsync(Change request, CancellationToken cancellationToken) =>
        ActAsync(request.Text, cancellationToken);

    public ValueTask<CatgaResult<Unit>> HandleAsync(Bill request, CancellationToken cancellationToken) =>
        ActAsync($"bill {request.AmountInCents}", cancellationToken);

    private async ValueTask<CatgaResult<Unit>> ActAsync(string text, CancellationToken cancellationToken)
    {
        office.CallLog.Enqueue(text);
        if (text.StartsWith("long", StringComparison.Ordinal))
            await office.Gate.Task.WaitAsync(cancellationToken);
        return await office.Act(text, cancellationToken) is { } error ? error : Unit.Value;
    }
}
