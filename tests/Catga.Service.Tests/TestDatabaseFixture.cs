using Catga.TestKit.Databases;

namespace Catga.Service.Tests;

/// <summary>Provides connections to new databases, either SQLite files or databases on one PostgreSQL server.</summary>
public sealed class TestDatabaseFixture : IAsyncLifetime
{
    private readonly PostgresServer _postgres;

    public TestDatabaseFixture() => _postgres = new(Folder);

    internal string Folder { get; } = Directory.CreateTempSubdirectory("catga-service-").FullName;

    public async ValueTask InitializeAsync()
    {
        if (PostgresServer.IsInstalled)
            await _postgres.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _postgres.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    internal string CreateOnPostgres()
    {
        Assert.SkipUnless(PostgresServer.IsInstalled, "PostgreSQL is not installed.");
        return $"{_postgres.Connection};Database=d{Guid.NewGuid():N}";
    }

    internal Action<DbContextOptionsBuilder> Create(bool isPostgres = false)
    {
        string connection = isPostgres ? CreateOnPostgres() : $"Data Source={Path.Combine(Folder, $"{Guid.NewGuid():N}")}";
        return isPostgres ? options => options.UseNpgsql(connection) : options => options.UseSqlite(connection);
    }
}
