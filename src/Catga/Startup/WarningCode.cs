namespace Catga.Startup;

/// <summary>The warnings that an application can configure. Users see each number with the prefix CATGA.</summary>
/// <remarks>
/// Never change or reuse a number. A number below 7000 is the ID of the warning's own log event, and all others are
/// logged as event 1401. Each code has a row in docs/reference/warnings.md.
/// </remarks>
internal enum WarningCode
{
    // Settings

    /// <summary>NoWarn or WarningsAsErrors lists a code that this release does not have.</summary>
    UnknownWarningCode = 7001,

    /// <summary>A setting cannot be read, or its name resembles a known one.</summary>
    InvalidSetting = 7002,

    /// <summary>A section of Catga contains an unknown name.</summary>
    UnknownSetting = 7003,

    /// <summary>A section configures a feature that this process lacks.</summary>
    UnusedSection = 7004,

    /// <summary>A setting lacks the prefix <c>Catga:</c>.</summary>
    SettingWithoutPrefix = 7005,

    /// <summary>The top-level Jobs or Store section contains a mistake.</summary>
    InvalidTopLevelSetting = 7006,

    /// <summary>Catga uses a value from the top-level Jobs or Store section.</summary>
    TopLevelSettingUsed = 7007,

    /// <summary>Catga ignores the top-level Jobs or Store section, which is out of range.</summary>
    TopLevelSettingIgnored = 7008,

    /// <summary>WarningsAsErrors lists a code that Catga can only log.</summary>
    WarningCannotBeError = 7009,

    // Handlers

    /// <summary>A handler uses a feature that is not registered.</summary>
    MissingRegistration = 7101,

    /// <summary>An assembly that a handler refers to cannot be loaded.</summary>
    HandlersNotChecked = 7102,

    /// <summary>A command has an ID, but no behavior detects duplicates.</summary>
    MissingHandledOnce = 7103,

    /// <summary>A command has a MessageId, but does not implement IIdentified.</summary>
    MissingIdentified = 7104,

    /// <summary>No behavior validates the data annotations of a request.</summary>
    MissingValidated = 7105,

    /// <summary>No behavior runs the FluentValidation validators of a request.</summary>
    MissingFluentValidated = 7106,

    /// <summary>A member with [JsonIgnore] is lost when its request is forwarded or enqueued.</summary>
    IgnoredMember = 7107,

    /// <summary>A request that is serialized contains a ClaimsPrincipal.</summary>
    PrincipalMember = 7108,

    /// <summary>The type of a [OneAtATime] key does not override ToString.</summary>
    KeyWithoutText = 7109,

    /// <summary>The [OneAtATime] key of a message is empty.</summary>
    EmptyKey = 7110,

    /// <summary>Catga cannot tell whether a response is a failure.</summary>
    UnknownResultType = 7111,

    /// <summary>A failure in the result type of another library rolls back its command.</summary>
    ResultTypeRollsBack = 7112,

    /// <summary>A message handler returned normally after it was canceled.</summary>
    ReturnedAfterCancellation = 7113,

    /// <summary>A manually registered handler has an attribute whose behavior does not run.</summary>
    IgnoredAttribute = 7114,

    /// <summary>The text of a [OneAtATime] key depends on the current culture.</summary>
    KeyDependsOnCulture = 7115,

    /// <summary>A behavior is registered only under its interface, so it never runs.</summary>
    IgnoredBehavior = 7116,

    /// <summary>A hosted service is also a handler, with a separate instance.</summary>
    HostedHandler = 7801,

    /// <summary>A scoped handler keeps its transient context for a whole Blazor circuit.</summary>
    ContextKeptByCircuit = 7802,

    /// <summary>A service with transactions resolves handlers from the root provider.</summary>
    SharedRootScope = 7803,

    // Events and the outbox

    /// <summary>A handler injects IOutbox, but has no outbox behavior.</summary>
    MissingUsesOutbox = 7201,

    /// <summary>This process stores outbox messages, but does not publish them.</summary>
    MissingRelay = 7202,

    /// <summary>A handler uses the outbox without a transaction.</summary>
    OutboxWithoutTransaction = 7203,

    /// <summary>An outbox event has no handler, and there is no broker.</summary>
    EventWithoutHandler = 7204,

    /// <summary>A task called Enqueue after its handler had returned.</summary>
    LateEnqueue = 7205,

    /// <summary>An event handler has an attribute that works only for requests.</summary>
    RequestAttributeOnEventHandler = 7206,

    /// <summary>The application has its own IMediator, which delivered events may or may not use.</summary>
    DecoratedMediator = 7207,

    /// <summary>A retry of an event also calls the handlers that succeeded.</summary>
    RetryCallsAllHandlers = 7208,

    /// <summary>A retry of an event skips the handlers that succeeded.</summary>
    RetrySkipsHandlers = 7209,

    /// <summary>The attributes of a request handler also apply to its events.</summary>
    AttributesApplyToEvents = 7210,

    /// <summary>The application publishes outbox messages itself, and so does a built-in relay.</summary>
    CustomRelayBesideBuiltIn = 7211,

    /// <summary>The application has registered two built-in relays.</summary>
    TwoBuiltInRelays = 7212,

    /// <summary>A nested command's message is stored before its sender's earlier message with that key.</summary>
    NestedMessageOvertakes = 7215,

    // The database

    /// <summary>The database cannot be reached.</summary>
    DatabaseUnreachable = 7301,

    /// <summary>A Catga table or column is missing.</summary>
    MissingCatgaTable = 7302,

    /// <summary>An application table or column is missing.</summary>
    MissingTable = 7303,

    /// <summary>The database user cannot access the Catga tables.</summary>
    PermissionDenied = 7304,

    /// <summary>The Catga tables belong to another service.</summary>
    TablesOfOtherService = 7305,

    /// <summary>Another service with the same tables receives the same command.</summary>
    CommandOfOtherService = 7306,

    /// <summary>Catga cannot record which service uses its tables.</summary>
    OwnerNotRecorded = 7307,

    /// <summary>Catga cannot read the settings of the database server.</summary>
    DatabaseSettingsUnreadable = 7308,

    /// <summary>The connection pool is too small.</summary>
    SmallPool = 7309,

    /// <summary>The provider has no transactions or SQL.</summary>
    NonRelationalProvider = 7310,

    /// <summary>All contexts share one connection.</summary>
    SharedConnection = 7311,

    /// <summary>SQL Server has READ_COMMITTED_SNAPSHOT turned off.</summary>
    LockingReads = 7312,

    /// <summary>MultipleActiveResultSets prevents savepoints.</summary>
    MultipleActiveResultSets = 7313,

    /// <summary>UseHiLo applies to the outbox table.</summary>
    HiLoOutbox = 7314,

    /// <summary>A request uses a database or schema that this process does not read in the background.</summary>
    TenantDatabase = 7315,

    // Transactions

    /// <summary>A context is registered with a key.</summary>
    KeyedContext = 7401,

    /// <summary>Another container creates a context that Catga does not see.</summary>
    ContextOfOtherContainer = 7402,

    /// <summary>A context cannot join the transaction of its handler.</summary>
    ContextOutsideTransaction = 7403,

    /// <summary>The options of a context do not come from AddDbContext.</summary>
    UnguardedContext = 7404,

    /// <summary>The options of a context with domain events do not come from AddDbContext.</summary>
    DomainEventsLost = 7405,

    /// <summary>A handler or behavior begins its own transaction.</summary>
    OwnTransaction = 7406,

    /// <summary>A handler opens a connection outside its transaction.</summary>
    SeparateConnection = 7407,

    /// <summary>A handler creates a service scope.</summary>
    OwnScope = 7408,

    /// <summary>A handler opens or closes the connection of its context.</summary>
    ConnectionOpenedOrClosed = 7409,

    /// <summary>A handler uses two contexts at the same time.</summary>
    ConcurrentContexts = 7410,

    /// <summary>A rollback undoes the count of failed logins.</summary>
    LockoutRolledBack = 7411,

    /// <summary>The stored response of a sign-in lacks the cookie.</summary>
    SignInNotRepeated = 7412,

    /// <summary>A behavior uses a cache inside a transaction.</summary>
    CacheInTransaction = 7413,

    /// <summary>A behavior runs a handler twice in one transaction.</summary>
    HandlerRunsTwice = 7414,

    /// <summary>The server ended an idle transaction.</summary>
    IdleTransactionEnded = 7415,

    /// <summary>The transaction of an owner's handler blocks the lease renewals in SQLite.</summary>
    OwnerBlocksSqlite = 7416,

    /// <summary>Repeated saves keep leaving changes, so the last ones are lost.</summary>
    ChangesAfterLastSave = 7417,

    /// <summary>A behavior returned a success after Catga undid what the failed handler had saved.</summary>
    SavedRowsUndone = 7418,

    /// <summary>A follow-up save changes an entity that the previous save has written.</summary>
    SavedEntitySavedAgain = 7427,

    /// <summary>A save misses a change to an entity that a rollback has detached.</summary>
    DetachedEntityChanged = 4807,

    /// <summary>A handler succeeds after it has caught the exception of a domain event handler.</summary>
    DomainEventFailureIgnored = 4838,

    /// <summary>A behavior returns a success for a failed attempt that can't be undone.</summary>
    FailedAttemptCommitted = 4839,

    // HTTP

    /// <summary>A member of a mapped request has no setter.</summary>
    MemberNotSettable = 1900,

    /// <summary>A member of a mapped request cannot be bound.</summary>
    MemberNotReadable = 1901,

    /// <summary>Clients can set a [JsonIgnore] member in the query string or a form.</summary>
    IgnoredMemberBound = 1902,

    /// <summary>An attribute of a request conflicts with the protection of its endpoint.</summary>
    AttributeConflict = 1950,

    /// <summary>A request has [Authorize], but no mapped endpoint.</summary>
    AuthorizeNotEnforced = 7501,

    /// <summary>A GET endpoint runs in a transaction.</summary>
    TransactionalGet = 7502,

    /// <summary>An exception handler of the application runs after that of Catga.</summary>
    ExceptionHandlerOrder = 7503,

    /// <summary>Older replicas cannot find the idempotency keys that belong to a user.</summary>
    KeyBelongsToUser = 7504,

    /// <summary>An endpoint returns the whole result object for a success.</summary>
    ResultNotUnwrapped = 7505,

    /// <summary>An endpoint ignores the JSON converter of a result type.</summary>
    ResultConverterIgnored = 7506,

    /// <summary>An endpoint ignores a success status of Ardalis.Result.</summary>
    ResultStatusIgnored = 7507,

    /// <summary>ToHttpResult cannot apply the [RecognizeResultType] of the request.</summary>
    ResultWithoutRequest = 7508,

    /// <summary>A client sends an idempotency key and a different message ID, which takes precedence.</summary>
    KeyOverridden = 7509,

    /// <summary>A command of MapBackground has a member that cannot be stored, such as an optional file.</summary>
    UnstorableMember = 7510,

    /// <summary>MapBackground enqueues commands without validating them.</summary>
    EnqueuedWithoutValidation = 7511,

    /// <summary>The status endpoint of MapBackground returns the whole object of a result type.</summary>
    BackgroundResultNotUnwrapped = 7512,

    /// <summary>A client sends a duration as a number without a unit, which is read as days.</summary>
    DurationWithoutUnit = 7513,

    /// <summary>An endpoint enqueues or forwards a command whose [JsonIgnore] member loses its value.</summary>
    IgnoredValue = 7514,

    /// <summary>The status endpoint of MapBackground gets attributes of the application.</summary>
    AttributesCopiedToStatus = 7515,

    /// <summary>A route parameter does not bind a member, because their names differ in punctuation.</summary>
    RouteParameterNotBound = 7516,

    /// <summary>A mapped endpoint replaces the status code that its handler has set.</summary>
    StatusCodeReplaced = 7517,

    // Jobs and the dashboard

    /// <summary>Jobs exist only in the memory of the leader.</summary>
    JobsInMemory = 4503,

    /// <summary>A schedule may not mean what its author intended.</summary>
    AmbiguousSchedule = 4510,

    /// <summary>Any signed-in user can change work on the dashboard.</summary>
    DashboardOpenToUsers = 5002,

    /// <summary>The authorization policy of the dashboard cannot be read.</summary>
    DashboardPolicyNotChecked = 5003,

    /// <summary>A queue has a limit, but no handler.</summary>
    UnusedQueueLimit = 7601,

    /// <summary>[Background] does not apply to an event handler.</summary>
    BackgroundIgnored = 7602,

    /// <summary>A command is enqueued outside a transaction while there are unsaved changes.</summary>
    EnqueuedBeforeSave = 7603,

    /// <summary>A new run has the ID of a run that is being stopped.</summary>
    IdOfStoppingRun = 7604,

    /// <summary>A new run has the ID of the run that adds it.</summary>
    IdOfCurrentRun = 7605,

    /// <summary>A new run has the ID of a run with different headers.</summary>
    IdWithOtherHeaders = 7606,

    /// <summary>A new run has the ID of a run that is due at another time.</summary>
    IdWithOtherTime = 7607,

    /// <summary>A timer is moved or canceled while its handler runs without a transaction.</summary>
    TimerAlreadyRunning = 7608,

    /// <summary>A run waits for the result of another run in its own queue.</summary>
    WaitsInOwnQueue = 7609,

    /// <summary>A handler keeps results and skips duplicates, so the caller of a duplicate gets no result.</summary>
    SkippedRunHasNoResult = 7610,

    /// <summary>A handler schedules its command with the same message ID, so the run counts as a duplicate.</summary>
    PostponedWithOwnId = 7611,

    /// <summary>Detached runs fill a queue, or are retried even if their timer has been canceled.</summary>
    DetachedTimerRuns = 7612,

    /// <summary>The result of a run is read as a type with members that the response lacks.</summary>
    UnrelatedResultType = 7614,

    /// <summary>A transaction stops many due runs, and cannot hold their queue.</summary>
    BulkStopInTransaction = 7616,

    // The cluster and the replicated store

    /// <summary>The cluster has an even number of members.</summary>
    EvenMemberCount = 2012,

    /// <summary>Forwarded commands are not encrypted.</summary>
    UnencryptedForwarding = 3202,

    /// <summary>A certificate of this node expires within a week.</summary>
    CertificateExpires = 3260,

    /// <summary>The Cluster section contains an unknown name.</summary>
    UnknownClusterSetting = 3900,

    /// <summary>The cluster secret ends with white space.</summary>
    SecretEndsWithWhiteSpace = 3901,

    /// <summary>The cluster secret is too short.</summary>
    ShortSecret = 7960,

    /// <summary>The secondary cluster secret is too short.</summary>
    ShortSecondarySecret = 7961,

    /// <summary>Messages of the Mediator package are forwarded without their IDs or the values of hooks.</summary>
    MediatorContextNotForwarded = 7962,

    /// <summary>Two forwarded messages of the Mediator package have the same name.</summary>
    SharedMediatorMessageName = 7963,

    /// <summary>A forwarded message of the Mediator package contains the user or an entity.</summary>
    MediatorMessageMember = 7964,

    /// <summary>Code forwards a message of the Mediator package after its leadership term.</summary>
    LateMediatorMessage = 7965,

    /// <summary>Only the base type of a message of the Mediator package needs the leader.</summary>
    MediatorAttributeNotInherited = 7966,

    /// <summary>A message for one node reached another node.</summary>
    SharedNodeAddress = 7421,

    /// <summary>Another application has written the state folder of this node.</summary>
    StateOfOtherApplication = 7422,

    /// <summary>Catga responds to a health path before the application does.</summary>
    HealthPathTaken = 3950,

    /// <summary>A probable liveness probe includes the health checks of Catga.</summary>
    LivenessRunsAllChecks = 3951,

    /// <summary>The heap is too small for a full replicated store.</summary>
    HeapTooSmall = 7700,

    /// <summary>Each replica with the same database would make itself the leader.</summary>
    EveryReplicaLeads = 7901,

    /// <summary>Cluster:Members is set, but the database elects the leader.</summary>
    MembersIgnored = 7902,

    /// <summary>Two engines are registered.</summary>
    TwoEngines = 7903,

    /// <summary>The engine does not support Cluster:QuickTakeover.</summary>
    QuickTakeoverIgnored = 7904,

    /// <summary>A transaction sends a command that commits separately on the owner of its key.</summary>
    OwnerCommitsSeparately = 7905,

    /// <summary>A resent command gets the recorded failure of a handler without a transaction.</summary>
    FailureRepeated = 7906,

    /// <summary>A transaction sends a command that joins it only on the leader.</summary>
    LeaderCommandInTransaction = 7907,

    /// <summary>A command saves its sender's pending changes only on the leader.</summary>
    LeaderCommandWithUnsavedChanges = 7908,

    /// <summary>A command changes the context of its sender only on the leader.</summary>
    LeaderCommandChangesSenderContext = 7909,

    /// <summary>A command for the leader contains an entity, which a follower sends as a copy.</summary>
    LeaderCommandContainsEntity = 7910,

    /// <summary>A service that runs only on the leader is also a singleton.</summary>
    LeaderServiceIsSingleton = 7911,

    /// <summary>Work of the leader saves changes after its term has ended.</summary>
    LateLeaderCommit = 7912,

    /// <summary>Work of the leader sends a command to the next leader after its term has ended.</summary>
    LateLeaderCommand = 7913,

    /// <summary>The state path is relative, and the working directory is not the content root.</summary>
    RelativeStatePath = 7914,

    /// <summary>A service on the leader is registered with several factories, of which only the first runs.</summary>
    DuplicateLeaderService = 7915,

    /// <summary>A stored message or a command for an owner contains an entity, which arrives as a copy.</summary>
    MessageContainsEntity = 7918,

    /// <summary>The database rejects the commits of a claim that still owns its key.</summary>
    ClaimFenceLost = 7919,

    /// <summary>A command handler injects a DbContext, which the replicated store does not save.</summary>
    ContextWithReplicatedStore = 7921,

    /// <summary>A nested command commits separately in the replicated store.</summary>
    NestedCommandCommits = 7922,

    /// <summary>The replicated store rolled back a handler that succeeded after it was canceled.</summary>
    RolledBackAfterCancellation = 7923,

    /// <summary>With Native AOT, a failed attempt is not undone before a behavior retries it.</summary>
    FailedAttemptsKept = 7925,

    /// <summary>A canceled handler is rolled back in a Debug build, but may commit in a Release build.</summary>
    CancellationDependsOnBuild = 7926,

    /// <summary>A trimmed or native program cannot forward a command or its response.</summary>
    ForwardingNeedsReflection = 7927,

    /// <summary>A JSON option changes or rejects values that travel between nodes.</summary>
    UnsafeJsonOption = 7928,

    /// <summary>The replicated store deletes its oldest dead letters.</summary>
    DeadLettersFull = 7924,

    /// <summary>A write to the replicated store drops a member of the stored value.</summary>
    StoredMemberDropped = 7430,

    /// <summary>A transaction of the replicated store conflicted in all its attempts.</summary>
    TooManyConflicts = 7431,

    /// <summary>Connections with the same key keep replacing each other's claim.</summary>
    ClaimsReplaceEachOther = 7930,

    /// <summary>A node refuses claims, because it has reached Cluster:Tasks:MaxKeys.</summary>
    ClaimLimitReached = 7931,

    /// <summary>A drained node keeps its claims.</summary>
    DrainedNodeKeepsClaims = 7932,

    /// <summary>A command for a paused key waits for the key to be resumed.</summary>
    CommandWaitsForPausedKey = 7940,

    /// <summary>A DotNext node joins a cluster without knowing its members.</summary>
    JoinsWithoutMembers = 7941,

    /// <summary>A keyed task sends a command to its own key while it stops.</summary>
    StoppingTaskSendsToOwnKey = 7942,

    /// <summary>A node leads alone, because DotNext's cluster or its member list is not used.</summary>
    DotNextSetupIgnored = 7943,

    /// <summary>The engine does not provide what a cluster setting or service asks for.</summary>
    UnsupportedByEngine = 7944,

    /// <summary>An application's IReplicatedState gets no commands, or takes those of the replicated store.</summary>
    ReplicatedStateUnused = 7945,

    /// <summary>A Raft node keeps lacking entries that the leader has committed.</summary>
    NodeIsLagging = 2023,

    /// <summary>The leader lacks a singleton task of this process.</summary>
    SingletonTaskNotOnLeader = 3280,

    /// <summary>Most other nodes reject the leader's secret.</summary>
    RejectedLeader = 4308,

    /// <summary>The host starts or stops its services concurrently.</summary>
    HostIgnoresOrder = 7946,

    /// <summary>Recorded replies use a large part of the replicated store.</summary>
    RepliesFillStore = 7432,

    // RabbitMQ

    /// <summary>The broker refused a second connection.</summary>
    OneConnection = 4609,

    /// <summary>Two applications receive the messages of one handler from different queues.</summary>
    TwoQueues = 4611,

    /// <summary>Two applications with the same tables handle a message with different classes.</summary>
    TwoServices = 4612,

    /// <summary>A message has [FromBus], but there is no bus.</summary>
    MissingBus = 7951,

    /// <summary>An event goes to a broker, so its local handlers do not receive it.</summary>
    MissingFromBus = 7952,

    /// <summary>ForQueue configures a queue that this process does not read.</summary>
    UnreadQueue = 7953,

    /// <summary>A MassTransit attribute selects an exchange that older releases do not use.</summary>
    ExchangeFromAttribute = 7954,
}
