using Catga.Dispatch;

namespace Catga;

/// <summary>
/// Runs the handler in a transaction. Its changes, its messages in the outbox and the reply that the inbox records are
/// saved together, or not at all. On an assembly, the attribute applies to all handlers of requests. The handler of an
/// event has its transaction when the outbox or a bus delivers the event, and then takes effect once for each message.
/// </summary>
/// <remarks>
/// The changes are saved if the handler returns a success. They are undone if it returns a failure or throws an
/// exception. After a conflict with another transaction, the handler can run again, so it should change nothing outside
/// of the transaction. If the handler sends another transactional request, that request has its own transaction in the
/// replicated store. With Entity Framework Core, both share one.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(TransactionalBehavior<,>), Order = BehaviorOrder.Transaction)]
public sealed class TransactionalAttribute : Attribute;

/// <summary>Runs the rest of the chain in a transaction. <see cref="TransactionalAttribute"/> adds it.</summary>
/// <typeparam name="TRequest">The request.</typeparam>
/// <typeparam name="TResponse">The response.</typeparam>
[NeedsCall(typeof(ITransactionRunner), NeedsCallAttribute.AnyStore)]
public sealed class TransactionalBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    private readonly ITransactionRunner _transactions;

    /// <summary>Creates the behavior.</summary>
    /// <param name="transactions">Opens the transactions.</param>
    /// <exception cref="InvalidOperationException">No package provides transactions.</exception>
    public TransactionalBehavior(ITransactionRunner? transactions = null) =>
        _transactions = transactions ?? throw new InvalidOperationException(
            $"The handler of {typeof(TRequest).Name} is [Transactional], but this application has no transactions. "
            + "Register a store with AddCatgaEntityFramework or AddReplicatedStore.");

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        _transactions.RunAsync(
            typeof(TRequest),
            static (state, cancellationToken) => state.next.InvokeAsync(state.request, cancellationToken),
            (request, next),
            cancellationToken);
}
