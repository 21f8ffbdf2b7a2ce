using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Keeps a handler's contexts on the connection of its transaction, and fails it if that is lost.</summary>
/// <remarks>
/// Entity Framework ignores an error when it releases a savepoint, and opens a lost connection again for the next
/// statement. What follows would be saved outside the transaction, without what came before.
/// </remarks>
internal sealed class ConnectionLossInterceptor(CurrentTransaction current) : DbConnectionInterceptor
{
    public override InterceptionResult ConnectionOpening(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        if (current.Transaction is not { Boundary.HasBegun: true } transaction)
            return result;

        // The execution strategies of all databases retry a transaction after this type of exception.
        if (transaction.Contains(eventData.Context))
        {
            throw new TimeoutException(
                "The database connection was lost during a transaction, so nothing is saved. This also happens if "
                + "the handler disposes the transaction, or closes or disposes its context's connection. The "
                + $"{transaction.Request.Name} handler must leave both open.");
        }

        // A query opens its connection before it creates a statement. If its context joins, it has an open one.
        transaction.Contexts.Use(eventData.Context);
        return transaction.Contains(eventData.Context) ? InterceptionResult.Suppress() : result;
    }

    public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection,
        ConnectionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) => new(ConnectionOpening(connection, eventData, result));
}
