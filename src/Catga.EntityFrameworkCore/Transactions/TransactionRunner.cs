using Catga.Cluster.Commands;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Runs handlers with <c>[Transactional]</c> in transactions of the application's context.</summary>
/// <param name="context">The context of the scope, which the handler also gets.</param>
/// <param name="parts">The services that all scopes share.</param>
/// <param name="services">The services of the scope.</param>
internal sealed class TransactionRunner(DbContext context, TransactionParts parts, IServiceProvider services)
    : ITransactionRunner
{
    public ValueTask<CatgaResult<TResponse>> RunAsync<TState, TResponse>(
        Type requestType,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        if (parts.Current.Transaction is { } outer && ReferenceEquals(outer.Context, context))
            return JoinAsync(outer, requestType, handler, state, cancellationToken);

        RunningCommand? command =
            parts.Commands.FindOwn(requestType, isNested: parts.Current.Transaction is not null);
        return new(new HandlerRun<TState, TResponse>(context, parts, services, requestType, command, handler, state)
            .RunAsync(cancellationToken));
    }

    // A context has one transaction, so a request that the handler sends shares it. If that request fails, its changes
    // can only be undone together with those of the handler.
    private async ValueTask<CatgaResult<TResponse>> JoinAsync<TState, TResponse>(
        HandlerTransaction outer,
        Type requestType,
        Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        TState state,
        CancellationToken cancellationToken)
    {
        bool hasSucceeded = false;
        try
        {
            await KeyLock.TakeAsync(context, parts.Commands, requestType, cancellationToken).ConfigureAwait(false);
            CatgaResult<TResponse> result = await handler(state, cancellationToken).ConfigureAwait(false);
            hasSucceeded = result.IsSuccess;
            return result;
        }
        finally
        {
            if (!hasSucceeded)
                outer.Fail(requestType);
        }
    }
}
