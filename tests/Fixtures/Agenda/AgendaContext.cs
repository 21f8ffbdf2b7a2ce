using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Agenda;

/// <summary>The database. It has no migrations, so it keeps the tables that a release has created.</summary>
internal sealed class AgendaContext(DbContextOptions<AgendaContext> options) : DbContext(options)
{
    public DbSet<Note> Notes => Set<Note>();

    /// <summary>Returns the statements that create the tables of Catga. It does not connect.</summary>
    internal static string DescribeTables(Action<DbContextOptionsBuilder> chooseDatabase)
    {
        DbContextOptionsBuilder<AgendaContext> options = new();
        chooseDatabase(options);
        using AgendaContext context = new(options.Options);
        return context.GenerateCatgaScript();
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga();
}

/// <summary>Something that a command has written.</summary>
internal sealed class Note
{
    public long Id { get; init; }

    public required string Text { get; init; }
}
