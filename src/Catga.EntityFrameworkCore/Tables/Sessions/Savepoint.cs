using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>A savepoint of Catga. Unlike that of Entity Framework, it works in a <c>TransactionScope</c>.</summary>
/// <remarks>
/// Names are reused, because servers keep statistics for each distinct statement. A name refers to its newest
/// savepoint, so it must differ only from the names of the savepoints that are still needed.
/// </remarks>
internal sealed class Savepoint(DbContext context, string name)
{
    private ISqlGenerationHelper Sql => context.GetService<ISqlGenerationHelper>();

    /// <summary>Whether savepoints work. SQL Server has none with <c>MultipleActiveResultSets</c>.</summary>
    internal static bool IsSupported(DbContext context) =>
        context.Database.CurrentTransaction?.SupportsSavepoints != false;

    internal static Task<Savepoint> CreateAsync(DbContext context, string name, CancellationToken cancellationToken) =>
        CreateAsync(context, name, mayWait: false, cancellationToken);

    /// <summary>Creates a savepoint. With <c>mayWait</c>, Npgsql sends it with the next statement.</summary>
    internal static async Task<Savepoint> CreateAsync(
        DbContext context, string name, bool mayWait, CancellationToken cancellationToken)
    {
        Savepoint savepoint = new(context, name);
        try
        {
            await (mayWait && context.Database.CurrentTransaction?.GetDbTransaction() is { } transaction
                && context.Dialect().DefersSavepoints(transaction)
                ? transaction.SaveAsync(name, cancellationToken)
                : context.ExecuteInSessionAsync(
                    savepoint.Sql.GenerateCreateSavepointStatement(name), cancellationToken))
                .ConfigureAwait(false);
            return savepoint;
        }
        catch (DbException refusal) when (context.Dialect().ExplainRefusedSavepoint(refusal) is { } remedy)
        {
            throw new InvalidOperationException(remedy, refusal);
        }
    }

    /// <summary>Rolls back to the savepoint, and releases it.</summary>
    internal async Task RollBackAsync()
    {
        await context.ExecuteInSessionAsync(Sql.GenerateRollbackToSavepointStatement(name), CancellationToken.None)
            .ConfigureAwait(false);
        await ReleaseAsync().ConfigureAwait(false);
    }

    /// <summary>Rolls back to a savepoint that ends with an outer one. On PostgreSQL, this does not wait.</summary>
    internal Task RollBackWithoutReleaseAsync()
    {
        string statement = Sql.GenerateRollbackToSavepointStatement(name);
        return context.Dialect().TrySendWithoutWaiting(context.Database.GetDbConnection(), statement)
            ? Task.CompletedTask
            : context.ExecuteInSessionAsync(statement, CancellationToken.None);
    }

    internal Task ReleaseAsync() =>
        context.Dialect().ReleasesSavepoints
            ? context.ExecuteInSessionAsync(Sql.GenerateReleaseSavepointStatement(name), CancellationToken.None)
            : Task.CompletedTask;
}
