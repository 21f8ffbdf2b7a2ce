// Applications filter and alert on log categories and event names, so these stay when the code is reorganized.
// Release: f72347e
// Uses: Works
using Catga.RabbitMQ;

Uri broker = await BrokerAsync();
string queue = $"q{Guid.NewGuid():N}";
NameRecorder names = new();

WebApplication withDatabase = await StartAsync<Desk>(Build(services => services.AddDesk(NewSqlite()).AddCatga()
    .WithDatabase<Desk>().UseLeader().UseRabbitMq(options => (options.Broker, options.Exchange, options.Queue) = (broker, queue, queue))));
WebApplication withStore = await StartAsync(Build(services => services.AddCatga().WithReplicatedStore()));
foreach (WebApplication app in (WebApplication[])[withDatabase, withStore])
{
    await app.EndedAsync(await app.Jobs().EnqueueAsync(new Fail(Throws: true)).OkAsync());
    await app.EndedAsync(await app.Jobs().EnqueueAsync(new Fail(Throws: false)).OkAsync());
    await app.Jobs().PauseQueueAsync("default").OkAsync();
}

string[] categories =
[
    .. In("Catga.Background", "HungHandlers"),
    .. In("Catga.Cluster.Database.Leases", "LeaseEngine"),
    .. In("Catga.Cluster.Forwarding.Receiving", "CommandEndpoint ForwardedCommandRunner NetworkGuard"),
    .. In("Catga.Cluster.Forwarding.Sending", "CommandSender CommandSerializer LeaderProbe RefusedCertificates"),
    .. In("Catga.Cluster.Forwarding.Values", "ReleaseCheck ValueCheck"),
    .. In("Catga.Cluster.Leadership", "ClusterCoordinator ClusterGate HandOverOnStop ThreadPoolWatch"),
    .. In("Catga.Cluster.Listening", "CertificateExpiry"),
    .. In("Catga.Cluster.Locks", "EarlyStart LockClient LockKeeper"),
    .. In("Catga.Cluster.Membership", "MemberChangeRunner MembershipTask"),
    .. In("Catga.Cluster", "RaftClusterConfiguration"),
    .. In("Catga.Cluster.SingletonTasks", "OutboxProcessor"),
    .. In("Catga.Compatibility", "Tests"),
    .. In("Catga.Delivering", "EventDeliveries HandlerRecords InProcessMessageBus MessageReceiver"),
    .. In("Catga.Dispatch", "ChainReport"),
    .. In("Catga.EntityFrameworkCore.Contexts", "ContextRules"),
    .. In("Catga.EntityFrameworkCore.Inboxes", "ReplyCleaner"),
    .. In("Catga.EntityFrameworkCore.Leases", "ProcessHeartbeat WorkLease"),
    .. In("Catga.EntityFrameworkCore.Outboxes", "LeasedRelay RelayCheck RelayNotifications"),
    .. In("Catga.EntityFrameworkCore.Starting", "DatabaseCheck"),
    .. In("Catga.EntityFrameworkCore.Tables", "ServedDatabase"),
    .. In("Catga.Jobs.Operating", "EarlyJobs HandlerRegistration JobScheduler NewRuns QueuePauseHandler RunChangeHandler"),
    .. In("Catga.Jobs.Queues", "ClockSkewRepair Heartbeat QueueHolds QueueHost QueueKeeper QueueSource RunRescue"),
    .. In("Catga.Jobs.Running", "DeclaredJobs DueRuns JobAttempt JobTask JobWriter Scheduler StoredCommands StoredResults"),
    .. In("Catga.Messaging.Foreign", "ForeignReader"),
    .. In("Catga.Messaging", "MessageSerializer"),
    .. In("Catga.Outbox", "OutboxRelay"),
    .. In("Catga.RabbitMQ.Connecting", "BrokerConnection"),
    .. In("Catga.RabbitMQ.Formats", "PlainFormat"),
    .. In("Catga.RabbitMQ.Receiving", "MessageConsumer MessageHandling MessageMoves ServiceNaming"),
    .. In("Catga.Raft.Hosting.Runtime", "RaftHost"),
    .. In("Catga.Raft.Hosting.Storage", "NodeStorage"),
    .. In("Catga.Raft.Hosting.Transport", "PeerCertificates PeerEndpoint RaftTransport"),
    .. In("Catga.Starting", "Pitfalls StartCheck"),
    .. In("Catga.Store.Adapters", "SenderCheck"),
    .. In("Catga.Store.Machine", "StoreLogClient"),
];
string[] events =
[
    "Catga.Cluster.SingletonTasks.OutboxProcessor 3010 TaskStarts",
    "Catga.Jobs.Operating.QueuePauseHandler 4541 QueuePaused",
    "Catga.Jobs.Running.JobAttempt 4500 Failed",
    "Catga.Jobs.Running.JobAttempt 4506 ReturnedError",
    "Catga.Jobs.Running.JobTask 3010 TaskStarts",
    "Catga.Jobs.Running.JobWriter 4507 GivenUp",
    "Catga.RabbitMQ.Connecting.BrokerConnection 4600 Connected",
    "Catga.RabbitMQ.Receiving.ServiceNaming 4610 Named",
    "Catga.Raft.Hosting.Runtime.RaftHost 2000 Started",
    "Catga.Raft.Hosting.Runtime.RaftHost 2001 ClusterBegins",
    "Catga.Raft.Hosting.Runtime.RaftHost 2002 LeadershipBegan",
    "Catga.Raft.Hosting.Runtime.RaftHost 2007 MembersChanged",
    "Catga.Raft.Hosting.Runtime.RaftHost 2009 PhaseChanged",
    "Catga.Raft.Hosting.Storage.NodeStorage 2101 Opened",
    "Catga.Starting.StartCheck 1400 Parts",
];
await UntilAsync("the events", () => events.All(names.Events.ContainsKey));
Assert.Empty(categories.Except(names.Categories.Keys));

static IEnumerable<string> In(string space, string types) => types.Split(' ').Select(type => $"{space}.{type}");

WebApplication Build(Action<IServiceCollection> register)
{
    string address = NewAddresses(1)[0];
    WebApplicationBuilder builder = CreateNodeBuilder($"Cluster:LocalNodeEndpoint={address}", $"Cluster:PersistentStatePath={NewFolder()}");
    builder.Configuration["urls"] = address;
    builder.Logging.AddProvider(names);
    register(builder.Services);
    return builder.Build();
}

record Fail(bool Throws) : ICommand;

[Background(MaxAttempts = 1)]
class FailHandler : IRequestHandler<Fail>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Fail request, CancellationToken cancellationToken) =>
        request.Throws ? throw new InvalidOperationException("The pen is empty.") : CatgaError.Permanent("There is no paper.");
}

class NameRecorder : ILoggerProvider
{
    public ConcurrentDictionary<string, bool> Categories { get; } = new();

    public ConcurrentDictionary<string, bool> Events { get; } = new();

    public ILogger CreateLogger(string categoryName) => categoryName.StartsWith("Catga.") && (Categories[categoryName] = true)
        ? new Logger(this, categoryName)
        : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

    public void Dispose()
    {
    }

    class Logger(NameRecorder names, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel level, EventId id, TState state, Exception? error, Func<TState, Exception?, string> format) =>
            names.Events[$"{category} {id.Id} {id.Name}"] = true;
    }
}
