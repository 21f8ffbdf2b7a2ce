using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A savepoint of Catga. Unlike that of Entity Framework, it works in a <c>TransactionScope</c>.</summary>
internal sealed class Savepoint(DbContext context)
{
    // SQL Server allows 32 characters.
    private readonly string _name = $"catga{Guid.NewGuid():N}"[..30];
    private readonly ISqlGenerationHelper _sql = context.GetService<ISqlGenerationHelper>();

    /// <summary>SQL Server has no savepoints with <c>MultipleActiveResultSets</c>.</summary>
    internal static bool IsPossible(DbContext context) =>
        context.Database.CurrentTransaction?.SupportsSavepoints != false;

    internal static Task<Savepoint> CreateAsync(DbContext context, CancellationToken cancellationToken) =>
        CreateAsync(context, mayWait: false, cancellationToken);

    /// <summary>Creates a savepoint. If it may wait, Npgsql sends it with the next statement.</summary>
    internal static async Task<Savepoint> CreateAsync(
        DbContext context, bool mayWait, CancellationToken cancellationToken)
    {
        Savepoint savepoint = new(context);
        string statement = savepoint._sql.GenerateCreateSavepointStatement(savepoint._name);
        await (mayWait && context.Database.CurrentTransaction?.GetDbTransaction() is NpgsqlTransaction postgres
            ? postgres.SaveAsync(savepoint._name, cancellationToken)
            : context.AskSessionAsync(statement, cancellationToken)).ConfigureAwait(false);
        return savepoint;
    }

    internal async Task RollBackAsync()
    {
        await context.AskSessionAsync(_sql.GenerateRollbackToSavepointStatement(_name), CancellationToken.None)
            .ConfigureAwait(false);
        await ReleaseAsync().ConfigureAwait(false);
    }

    internal Task ReleaseAsync() =>
        context.Dialect().ReleasesSavepoints
            ? context.AskSessionAsync(_sql.GenerateReleaseSavepointStatement(_name), CancellationToken.None)
            : Task.CompletedTask;
}
