using Catga.EntityFrameworkCore;

namespace Catga.Jobs.Tests.Commands.Applications;

internal sealed class BankContext(DbContextOptions<BankContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.AddCatgaTables().AddCatgaJobs().AddCatgaWork().Entity<Booking>();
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
    private readonly BankContext _first;

    // While one connection stays open, SQLite does not merge and delete its log each time another one closes.
    internal BankDatabase()
    {
        _first = Open();
        _first.Database.EnsureCreated();
        _first.Database.OpenConnection();
        _ = _first.Set<Booking>().Any();
    }

    internal string Connection => $"Data Source={Path.Combine(_folder.FullName, "bank.db")};Pooling=false";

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
        _first.Dispose();
        _folder.Delete(recursive: true);
    }
}
