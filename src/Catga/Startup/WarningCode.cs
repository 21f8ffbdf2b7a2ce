namespace Catga.Startup;

/// <summary>The table of diagnostics. A code without <see cref="ErrorAttribute"/> is advice.</summary>
/// <remarks>
/// Users see each number with the prefix CATGA. Never change or reuse one. A number below 7000 is the ID of the
/// warning's own log event, and all others are logged as event 1401. docs/reference/warnings.md gives the cause and the
/// remedy of each code, and a test compares that page with this table.
/// </remarks>
internal enum WarningCode
{
    // Settings
    IneffectiveWarningCode = 7001,
    [Error] InvalidSetting = 7002,
    UnusedSection = 7004,
    SettingWithoutPrefix = 7005,

    // Handlers
    MissingRegistration = 7101,
    HandlersNotChecked = 7102,
    [Error] MissingHandledOnce = 7103,
    PrincipalMember = 7108,
    KeyWithoutText = 7109,
    EmptyKey = 7110,
    UnknownResultType = 7111,
    [Error] IgnoredBehavior = 7114,
    [Error] MemberLost = 7118,
    HostedHandler = 7801,
    ContextKeptByCircuit = 7802,
    [Error] SharedRootScope = 7803,

    // Events and the outbox
    MissingUsesOutbox = 7201,
    MissingRelay = 7202,
    OutboxWithoutTransaction = 7203,
    EventWithoutHandler = 7204,
    [LogOnly] LateEnqueue = 7205,
    [Error] RequestAttributeOnEventHandler = 7206,
    [LogOnly] CustomRelayBesideBuiltIn = 7211,
    TwoBuiltInRelays = 7212,
    [Error] NestedMessageOvertakes = 7215,

    // The database
    [Error] DatabaseUnreachable = 7301,
    [Error] MissingCatgaTable = 7302,
    MissingTable = 7303,
    [Error] PermissionDenied = 7304,
    [Error] TablesOfOtherService = 7305,
    [Error] OwnerNotRecorded = 7307,
    DatabaseSettingsUnreadable = 7308,
    SmallPool = 7309,
    [Error] DatabaseWithoutTransactions = 7310,
    LockingReads = 7312,
    MultipleActiveResultSets = 7313,
    [Error] HiLoOutbox = 7314,
    [Error] TenantDatabase = 7315,

    // Transactions
    [Error] DetachedEntityChanged = 4807,
    [Error] DomainEventFailureIgnored = 4838,
    [Error] FailedAttemptCommitted = 4839,
    [Error] ContextOfOtherContainer = 7402,
    ContextOutsideTransaction = 7403,
    UnguardedContext = 7404,
    [Error] DomainEventsLost = 7405,
    SeparateConnection = 7407,
    SignInNotRepeated = 7412,
    [Error] HandlerRunsTwice = 7414,
    [LogOnly] IdleTransactionEnded = 7415,
    OwnerBlocksSqlite = 7416,
    [Error] ChangesAfterLastSave = 7417,
    [Error] EmptyGeneratedKey = 7428,

    // HTTP
    [Error] MemberNotBindable = 1900,
    [LogOnly] AttributeConflict = 1950,
    [Error] AuthorizeNotEnforced = 7501,
    [Error] TransactionalGet = 7502,
    ExceptionHandlerOrder = 7503,
    ResultConverterIgnored = 7506,
    [LogOnly] ResultWithoutRequest = 7508,
    UnstorableMember = 7510,

    // Jobs and the dashboard
    JobsInMemory = 4503,
    UnusedQueueLimit = 7601,
    [LogOnly] EnqueuedBeforeSave = 7603,
    [LogOnly] TimerAlreadyRunning = 7608,
    WaitsInOwnQueue = 7609,
    SkippedRunHasNoResult = 7610,
    [Error] PostponedWithOwnId = 7611,
    [LogOnly] DetachedTimerRuns = 7612,
    BulkStopWithoutHold = 7616,
    [Error] SchedulerNotEnlisted = 7617,

    // The cluster and the replicated store
    [LogOnly] EvenMemberCount = 2012,
    [Error] NodeIsLagging = 2023,
    UnencryptedForwarding = 3202,
    [LogOnly] CertificateExpires = 3260,
    [Error] SingletonTaskNotOnLeader = 3280,
    SecretEndsWithWhiteSpace = 3901,
    LivenessRunsAllChecks = 3951,
    [LogOnly] SharedNodeAddress = 7421,
    [Error] StateOfOtherApplication = 7422,
    [LogOnly] TooManyConflicts = 7431,
    [LogOnly] RepliesFillStore = 7432,
    HeapTooSmall = 7700,
    [Error] EveryReplicaLeads = 7901,
    [Error] OwnerCommitsSeparately = 7905,
    [Error] LeaderCommandSharesState = 7907,
    LeaderServiceIsSingleton = 7911,
    [Error] DuplicateLeaderService = 7915,
    MessageContainsEntity = 7918,
    [Error] ContextWithReplicatedStore = 7921,
    ForwardingNeedsReflection = 7927,
    [Error] UnsafeJsonOption = 7928,
    [LogOnly] ClaimsReplaceEachOther = 7930,
    [LogOnly] ClaimLimitReached = 7931,
    [LogOnly] DrainedNodeKeepsClaims = 7932,
    [LogOnly] CommandWaitsForPausedKey = 7940,
    [Error] JoinsWithoutMembers = 7941,
    StoppingTaskSendsToOwnKey = 7942,
    [Error] DotNextSetupIgnored = 7943,
    UnsupportedByEngine = 7944,
    [Error] ReplicatedStateUnused = 7945,
    HostIgnoresOrder = 7946,
    [Error] ShortSecret = 7960,
    [Error] SharedMediatorMessageName = 7963,

    // RabbitMQ
    [LogOnly] OneConnection = 4609,
    [LogOnly] TwoQueues = 4611,
    [LogOnly] TwoServices = 4612,
    MissingBus = 7951,
    [Error] MissingFromBus = 7952,
    [Error] UnreadQueue = 7953,
    DefaultQueueName = 7955,
}

/// <summary>Marks a warning that Catga detects too late to stop the startup or to reject the operation.</summary>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class LogOnlyAttribute : Attribute;

/// <summary>Marks a code that prevents a wrong result, a loss or a leak. No setting turns it off.</summary>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class ErrorAttribute : Attribute;
