using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Fails the transaction of a handler when its connection is lost.</summary>
/// <remarks>
/// Entity Framework ignores an error when it releases a savepoint, and opens a lost connection again for the next
/// statement. What follows would be saved outside the transaction, without what came before.
/// </remarks>
internal sealed class ConnectionLossInterceptor(CurrentTransaction current) : DbConnectionInterceptor
{
    public override InterceptionResult ConnectionOpening(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        // The execution strategies of all databases retry a transaction after this type of exception.
        return current.Transaction is { Boundary.HasBegun: true } transaction
            && transaction.Contains(eventData.Context)
                ? throw new TimeoutException(
                    "The database connection was lost during a transaction, so nothing is saved. This also happens if "
                    + "the handler disposes the transaction, or closes or disposes its context's connection. The "
                    + $"{transaction.Request.Name} handler must leave both open.")
                : result;
    }

    public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection,
        ConnectionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) => new(ConnectionOpening(connection, eventData, result));
}
