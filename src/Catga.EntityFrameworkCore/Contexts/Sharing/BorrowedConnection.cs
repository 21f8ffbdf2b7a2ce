using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Lets a context temporarily use the connection and transaction of another context.</summary>
internal sealed class BorrowedConnection : IDisposable
{
    private readonly DbConnection? _givenConnection;
    private readonly string? _connectionString;

    internal BorrowedConnection(DbContext borrower, DbContext lender)
    {
        Context = borrower;
        _givenConnection = RelationalOptionsExtension.Extract(borrower.GetService<IDbContextOptions>()).Connection;
        _connectionString = borrower.Database.GetConnectionString();
        borrower.Database.SetDbConnection(lender.Database.GetDbConnection());
        borrower.Database.UseTransaction(lender.Database.CurrentTransaction?.GetDbTransaction());
    }

    internal DbContext Context { get; }

    /// <summary>Whether a context would reach the same database as the same user, and has no transaction.</summary>
    internal static bool CanBorrow(DbContext borrower, DbContext lender) =>
        borrower.Database.IsRelational()
        && borrower.Database.CurrentTransaction is null
        && borrower.Database.ProviderName == lender.Database.ProviderName
        && (borrower.Database.GetConnectionString() == lender.Database.GetConnectionString()
            || Parse(borrower).EquivalentTo(Parse(lender)));

    /// <summary>Restores the context's own connection, because the context may return to a pool.</summary>
    public void Dispose()
    {
        if (!ScopeContexts.IsAlive(Context))
            return;

        // Joining a transaction counts as opening the connection. If that count stayed, Entity Framework Core 11 would
        // never close the context's own connection again. The lender has opened this one, so it stays open.
        if (Context.Database.CurrentTransaction is not null)
        {
            Context.Database.UseTransaction(transaction: null);
            Context.Database.CloseConnection();
        }

        Context.Database.SetDbConnection(_givenConnection, contextOwnsConnection: _givenConnection is null);
        if (Context.Database.GetConnectionString() is null)
            Context.Database.SetConnectionString(_connectionString);
    }

    // A data source reports its connection string with different keywords, and without the password.
    private static DbConnectionStringBuilder Parse(DbContext context)
    {
        DbConnectionStringBuilder parsed =
            DbProviderFactories.GetFactory(context.Database.GetDbConnection())?.CreateConnectionStringBuilder() ?? [];
        parsed.ConnectionString = context.Database.GetConnectionString();
        DbConnectionStringBuilder plain = new() { ConnectionString = parsed.ConnectionString };
        plain.Remove("Password");
        plain.Remove("Persist Security Info");
        return plain;
    }
}
