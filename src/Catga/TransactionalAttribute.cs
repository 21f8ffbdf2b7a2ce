using Catga.Dispatch;

namespace Catga;

/// <summary>
/// Runs the handler in a transaction. Its changes, outbox messages and inbox reply are saved together or not at all. On
/// an assembly, the attribute applies to all request handlers. An event handler runs in a transaction when the outbox
/// or a bus delivers the event, and then takes effect once per message.
/// </summary>
/// <remarks>
/// The changes are committed if the handler succeeds, and rolled back if it returns a failure or throws. The handler
/// can run again after a conflict with another transaction, so it should change nothing outside the transaction. If the
/// handler sends another transactional request, that request has its own transaction in the replicated store. With
/// Entity Framework Core, both requests share one transaction.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, Inherited = false)]
[PipelineBehavior(typeof(TransactionalBehavior<,>), Order = BehaviorOrder.Transaction)]
public sealed class TransactionalAttribute : Attribute;

/// <summary>
/// Runs the rest of the chain in a transaction. <see cref="TransactionalAttribute"/> adds this behavior.
/// </summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
[RequiresRegistration(typeof(ITransactionRunner), RequiresRegistrationAttribute.AnyStore)]
public sealed class TransactionalBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    private readonly ITransactionRunner _transactions;

    /// <summary>Creates the behavior.</summary>
    /// <param name="transactions">Opens the transactions.</param>
    /// <exception cref="InvalidOperationException">No package provides transactions.</exception>
    public TransactionalBehavior(ITransactionRunner? transactions = null) =>
        _transactions = transactions ?? throw new InvalidOperationException(
            $"The handler for {typeof(TRequest).Name} is [Transactional], but this application has no transactional "
            + "store. Register a store with AddCatgaEntityFramework or AddReplicatedStore.");

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        _transactions.RunAsync(
            typeof(TRequest),
            static (call, cancellationToken) => call.Next.InvokeAsync(call.Request, cancellationToken),
            new Call<TNext>(request, next),
            cancellationToken);

    private readonly record struct Call<TNext>(TRequest Request, TNext Next) : IHasRequest
    {
        object? IHasRequest.Request => Request;
    }
}
