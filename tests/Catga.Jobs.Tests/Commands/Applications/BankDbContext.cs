using Catga.EntityFrameworkCore;
using Catga.TestKit.Processes;
using Microsoft.Data.Sqlite;

namespace Catga.Jobs.Tests.Commands.Applications;

internal sealed class BankContext(DbContextOptions<BankContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga().Entity<Booking>();
}

internal sealed class Booking
{
    public int Id { get; set; }

    public string? Account { get; set; }

    public int Amount { get; set; }
}

/// <summary>A database in a file of its own, which several processes can share.</summary>
internal sealed class BankDatabase : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-bank-");

    internal BankDatabase()
    {
        using BankContext context = Open();
        context.Database.EnsureCreated();
    }

    internal string Connection => $"Data Source={Path.Combine(_folder.FullName, "bank.db")}";

    internal BankContext Open() => new(new DbContextOptionsBuilder<BankContext>().UseSqlite(Connection).Options);

    internal int[] ReadAmounts(string? account = null)
    {
        using BankContext context = Open();
        return [.. context.Set<Booking>().Where(booking => booking.Account == account).Select(booking => booking.Amount)];
    }

    internal void Execute(string statement)
    {
        using BankContext context = Open();
        context.Database.ExecuteSqlRaw(statement);
    }

    public void Dispose()
    {
        using SqliteConnection connection = new(Connection);
        SqliteConnection.ClearPool(connection);
        TemporaryFolder.Delete(_folder.FullName);
    }
}
