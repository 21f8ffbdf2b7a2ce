using System.Collections.Concurrent;
using System.Data.Common;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Appends the messages and the reply of a handler to the command that saves its changes.</summary>
/// <remarks>
/// PostgreSQL needs less time for an insert that follows another one at once than for one in the next round trip.
/// <see cref="PostgresCommit"/> inserts the rows that cannot travel in this way.
/// </remarks>
/// <param name="current">Knows the transaction of the running handler.</param>
/// <param name="options">Contains the sources of events.</param>
internal sealed class PostgresSave(CurrentTransaction current, IOptions<EntityFrameworkOptions> options)
    : DbCommandInterceptor
{
    /// <summary>Each place in a command has texts of its own, and the command is copied for each row.</summary>
    internal const int MostRows = 8;

    private readonly ConcurrentDictionary<Type, bool> _overridesSave = [];

    /// <summary>Whether a save runs no code of the application that could undo the rows and continue.</summary>
    internal bool IsPossible(DbContext context) =>
        options.Value.DomainEvents.Count == 0
        && !_overridesSave.GetOrAdd(context.GetType(), OverridesSave)
        && context.GetService<IInterceptors>().Aggregate<ISaveChangesInterceptor>() is DomainEventInterceptor;

    public override ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        if (eventData.CommandSource == CommandSource.SaveChanges
            && current.Transaction is { RowsOfSave: { Count: > 0 } rows, Context: var context } transaction
            && ReferenceEquals(context, eventData.Context))
        {
            // This throws if the transaction has ended. The rows would then be stored without its earlier changes.
            _ = command.Transaction!.IsolationLevel;
            for (int place = 0; place < rows.Count; place++)
                PostgresInsert.Find(context, rows[place].GetType())!.AppendTo(command, rows[place], place);
            transaction.RowsOfSave = [];
        }

        return new(result);
    }

    private static bool OverridesSave(Type context) => context.GetMethods().Any(
        method => method.Name == nameof(DbContext.SaveChangesAsync) && method.DeclaringType != typeof(DbContext));
}
