using Catga.EntityFrameworkCore;
using Catga.TestKit.Databases;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>A database with a table of the application, and those of Catga.</summary>
public sealed class NoteContext(DbContextOptions<NoteContext> options) : DbContext(options)
{
    internal static readonly ServerVersion MariaDb = MariaDbServer.Version;

    public DbSet<Note> Notes => Set<Note>();

    internal static string NewConnection(DatabaseServersFixture servers, DatabaseKind kind) => kind switch
    {
        DatabaseKind.Postgres => $"{servers.Postgres};Database=leases_{Guid.NewGuid():N}",
        DatabaseKind.MariaDb => $"{servers.MariaDb};Database=leases_{Guid.NewGuid():N}",
        DatabaseKind.SqlServer => SqlServerDatabases.ConnectionOf(servers, $"leases_{Guid.NewGuid():N}"),
        _ => $"Data Source={Path.Combine(servers.Folder, $"{Guid.NewGuid():N}.db")}",
    };

    internal static void Connect(DbContextOptionsBuilder options, DatabaseKind kind, string connection, bool retries = true) =>
        _ = kind switch
        {
            DatabaseKind.MariaDb when OracleMySqlProvider.IsChosen => options.UseOracleProvider(connection),
            DatabaseKind.Postgres when !retries => options.UseNpgsql(connection),
            DatabaseKind.MariaDb when !retries => options.UseMySql(connection, MariaDb),
            DatabaseKind.Postgres => options.UseNpgsql(connection, server => server.EnableRetryOnFailure()),
            DatabaseKind.MariaDb => options.UseMySql(connection, MariaDb, server => server.EnableRetryOnFailure()),
            DatabaseKind.SqlServer => options.UseSqlServerOrStandIn(connection),
            _ => options.UseSqlite(connection),
        };

    /// <summary>Creates a database with all tables.</summary>
    /// <returns>Its connection string.</returns>
    internal static async Task<string> CreateAsync(DatabaseServersFixture servers, DatabaseKind kind)
    {
        string connection = NewConnection(servers, kind);
        await using NoteContext context = Open(kind, connection);
        await context.Database.EnsureCreatedAsync();
        return connection;
    }

    internal static NoteContext Open(DatabaseKind kind, string connection)
    {
        DbContextOptionsBuilder<NoteContext> options = new();
        Connect(options, kind, connection);
        return new NoteContext(options.Options);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga();
}

/// <summary>Something that a leader has written.</summary>
public sealed class Note
{
    public int Id { get; init; }

    public required string Text { get; init; }

    /// <summary>The term of the leader. Later notes never have an earlier term.</summary>
    public required long Term { get; init; }
}
