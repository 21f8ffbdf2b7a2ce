namespace Catga.Dispatch;

/// <summary>The orders of all behaviors of Catga, from the outermost to the innermost, and what selects each.</summary>
/// <remarks>
/// "In a service" means with <c>WithDatabase</c> or <c>WithReplicatedStore</c>. The generator reads the attributes, and
/// the package that has a behavior adds it in the other cases, which needs the JIT compiler except for
/// <see cref="Attempt"/>. The behaviors of an application have the order 0 by default, so they come just before it.
/// </remarks>
internal static class BuiltInBehaviors
{
    /// <summary>
    /// With a database: a transactional request that has an application's behavior outside its transaction.
    /// </summary>
    internal const int ResolvedConflict = int.MinValue;

    /// <summary><c>[Traced]</c>. With Catga.OpenTelemetry: every request.</summary>
    internal const int Tracing = BehaviorOrder.Tracing;

    /// <summary>With ASP.NET Core: every request, if any request or handler has <c>[Authorize]</c>.</summary>
    internal const int Authorization = Tracing + 1;

    /// <summary>In a service: a command with an inbox and possibly custom rules, and nothing between them.</summary>
    internal const int InvalidRepeat = Validation - 1;

    /// <summary>
    /// <c>[Validated]</c>, <c>[FluentValidated]</c>, and their forms for streams. In a service, without
    /// <c>[NotValidated]</c>: annotations, and the registered validators that the application does not inject.
    /// </summary>
    internal const int Validation = BehaviorOrder.Validation;

    /// <summary>In a <c>TestCluster</c>: every request.</summary>
    internal const int TestActivity = ForwardToOwner - 1;

    /// <summary>With a database: a request that can be forwarded, and is not handled by singletons alone.</summary>
    internal const int ForwardedSend = ForwardToOwner - 1;

    /// <summary>With <c>AddContextHook</c>: a request for the owner of a key.</summary>
    internal const int OwnerContext = ForwardToOwner - 1;

    /// <summary><c>[ForwardToOwner]</c>.</summary>
    internal const int ForwardToOwner = BehaviorOrder.ForwardToOwner;

    /// <summary>With <c>AddContextHook</c>: every request.</summary>
    internal const int Context = Forward - 1;

    /// <summary>
    /// <c>[ForwardToLeader]</c>. With the replicated store: commands without <c>[LeaderOnly]</c>, except background
    /// commands without a transaction.
    /// </summary>
    internal const int Forward = BehaviorOrder.Forward;

    /// <summary><c>[LeaderOnly]</c>.</summary>
    internal const int LeaderOnly = BehaviorOrder.LeaderOnly;

    /// <summary>In a <c>TestCluster</c>: every request.</summary>
    internal const int TestLostReply = LeaderOnly + 1;

    /// <summary>With a database: a transactional request that has a behavior at <see cref="Retry"/>.</summary>
    internal const int RetriedRequest = Retry - 1;

    /// <summary><c>[Retry]</c>.</summary>
    internal const int Retry = BehaviorOrder.Retry;

    /// <summary><c>[Timeout]</c>.</summary>
    internal const int Timeout = BehaviorOrder.Timeout;

    /// <summary>With a database: <c>[OneAtATime]</c>.</summary>
    internal const int CallerLocks = OneAtATime - 1;

    /// <summary><c>[OneAtATime]</c>, which also adds the transaction.</summary>
    internal const int OneAtATime = BehaviorOrder.OneAtATime;

    /// <summary><c>[Transactional]</c>. In a service: commands without <c>[NotTransactional]</c>.</summary>
    internal const int Transaction = BehaviorOrder.Transaction;

    /// <summary>A read attribute. With the replicated store: a reader of the store that has no transaction.</summary>
    internal const int StoreRead = Transaction;

    /// <summary>With the replicated store: a transactional command whose handler uses a <c>DbContext</c>.</summary>
    internal const int UnsavedDbContext = Transaction + 1;

    /// <summary><c>[HandledOnce]</c>. In a service: commands with an ID, without <c>[NotHandledOnce]</c>.</summary>
    internal const int Inbox = BehaviorOrder.Inbox;

    /// <summary><c>[UsesOutbox]</c>. In a service: all commands.</summary>
    internal const int Outbox = BehaviorOrder.Outbox;

    /// <summary>With a database: a handler without <c>[Transactional]</c> that is not a singleton.</summary>
    internal const int UnsavedChanges = Outbox + 1;

    /// <summary>With transactions: a request that has an application's behavior or a retry inside its own.</summary>
    internal const int Attempt = int.MaxValue;

    /// <summary><c>[RollBackOnCancellation]</c>.</summary>
    internal const int RollBackOnCancellation = BehaviorOrder.RollBackOnCancellation;
}
