using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace AccountNode;

/// <summary>The database of one service.</summary>
public sealed class AccountContext(DbContextOptions<AccountContext> options) : DbContext(options)
{
    /// <summary>How many accounts each service has.</summary>
    public const int AccountsOfService = 10;

    /// <summary>The accounts of this service.</summary>
    public DbSet<Account> Accounts => Set<Account>();

    /// <summary>The entries in the accounts of all services, in the order in which their messages took effect.</summary>
    public DbSet<Entry> Entries => Set<Entry>();

    public static AccountContext Open(string connection)
    {
        DbContextOptionsBuilder<AccountContext> options = new();
        Connect(options, connection);
        return new AccountContext(options.Options);
    }

    internal static void Connect(DbContextOptionsBuilder options, string connection) =>
        options.UseNpgsql(connection, server => server.EnableRetryOnFailure());

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

/// <summary>An account, and how many entries it has.</summary>
public sealed class Account
{
    public required string Id { get; init; }

    public int LastEntry { get; init; }
}

/// <summary>The copy of an entry.</summary>
public sealed class Entry
{
    public long Id { get; init; }

    public required string Account { get; init; }

    public required int Number { get; init; }
}
