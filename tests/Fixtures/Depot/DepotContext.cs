using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Depot;

/// <summary>The database. It has no migrations, so it keeps the tables that a release has created.</summary>
internal sealed class DepotContext(DbContextOptions<DepotContext> options) : DbContext(options)
{
    /// <summary>Returns the statements that create the tables of Catga. It does not connect.</summary>
    internal static string DescribeTables(Action<DbContextOptionsBuilder> chooseDatabase)
    {
        DbContextOptionsBuilder<DepotContext> options = new();
        chooseDatabase(options);
        using DepotContext context = new(options.Options);
        return context.GenerateCatgaScript();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga().Entity<Effect>();
}
