using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace ReplicaNode;

/// <summary>The database of the service.</summary>
public sealed class SaleContext(DbContextOptions<SaleContext> options) : DbContext(options)
{
    public DbSet<Sale> Sales => Set<Sale>();

    public DbSet<Till> Tills => Set<Till>();

    public DbSet<Invoice> Invoices => Set<Invoice>();

    public static SaleContext Open(string connection)
    {
        DbContextOptionsBuilder<SaleContext> options = new();
        Connect(options, connection);
        return new SaleContext(options.Options);
    }

    internal static void Connect(DbContextOptionsBuilder options, string connection) =>
        _ = connection.StartsWith("Host=", StringComparison.Ordinal)
            ? options.UseNpgsql(connection)
            : options.UseMySql(connection, new MariaDbServerVersion(new Version(10, 11)));

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.UseCatga();
        modelBuilder.Entity<Till>().HasData(new Till { Id = 1 });
    }
}

/// <summary>Something that a command has written.</summary>
public sealed class Sale
{
    public long Id { get; init; }

    public required string Text { get; init; }

    /// <summary>The term of the leader that ran the command; 0 without a cluster.</summary>
    public required long Term { get; init; }
}

/// <summary>A row that all commands change, so that each one waits for the one before.</summary>
public sealed class Till
{
    public int Id { get; init; }

    public long Count { get; init; }
}
