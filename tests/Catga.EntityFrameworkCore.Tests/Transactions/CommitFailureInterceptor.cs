using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Tests.Transactions;

/// <summary>Throws an exception once, before or after the database has committed the transaction of a handler.</summary>
internal sealed class CommitFailureInterceptor(bool isCommitted, Exception failure) : DbTransactionInterceptor
{
    private bool _hasFailed;

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default)
    {
        FailOnce(when: !isCommitted);
        return new(result);
    }

    public override Task TransactionCommittedAsync(
        DbTransaction transaction,
        TransactionEndEventData eventData,
        CancellationToken cancellationToken = default)
    {
        FailOnce(when: isCommitted);
        return Task.CompletedTask;
    }

    private void FailOnce(bool when)
    {
        if (!when || _hasFailed)
            return;
        _hasFailed = true;
        throw failure;
    }
}
