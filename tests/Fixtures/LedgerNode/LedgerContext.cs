using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace LedgerNode;

/// <summary>The database of the application.</summary>
public sealed class LedgerContext(DbContextOptions<LedgerContext> options) : DbContext(options)
{
    public DbSet<Entry> Entries => Set<Entry>();

    public static LedgerContext Open(string connection)
    {
        DbContextOptionsBuilder<LedgerContext> options = new();
        Connect(options, connection);
        return new LedgerContext(options.Options);
    }

    internal static void Connect(DbContextOptionsBuilder options, string connection) =>
        options.UseNpgsql(connection, server => server.EnableRetryOnFailure());

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga();
}

/// <summary>Something that a command has written.</summary>
public sealed class Entry
{
    public long Id { get; init; }

    public required string Text { get; init; }

    /// <summary>The term of the leader that ran the command.</summary>
    public required long Term { get; init; }
}
