using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore;

/// <summary>Adds Catga's tables to the application's model.</summary>
public static class ModelBuilderExtensions
{
    private const int MaxPrefixLength = 20;

    /// <summary>
    /// Adds all of Catga's tables. Call this method at the end of <c>OnModelCreating</c>; the next migration then
    /// creates the tables.
    /// </summary>
    /// <param name="modelBuilder">The model builder of the application's <see cref="DbContext"/>.</param>
    /// <param name="prefix">
    /// The prefix for each table name, so that several services can share a database. At most 20 letters, digits or
    /// underscores.
    /// </param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder UseCatga(this ModelBuilder modelBuilder, string prefix = "")
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        ArgumentNullException.ThrowIfNull(prefix);

        // Databases truncate long names, including index names, so limit the prefix.
        if (prefix.Length > MaxPrefixLength
            || !prefix.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
        {
            throw new ArgumentException(
                $"The prefix must have at most {MaxPrefixLength} letters, digits or underscores.", nameof(prefix));
        }

        modelBuilder.Entity<OutboxRow>(OutboxRow.Configure);
        modelBuilder.Entity<ReplyRow>(ReplyRow.Configure);
        modelBuilder.Entity<FenceRow>(FenceRow.Configure);
        modelBuilder.Entity<LeaseRow>(LeaseRow.Configure);
        modelBuilder.Entity<JobRow>(JobRow.Configure);
        modelBuilder.Entity<JobRunRow>(JobRunRow.Configure);
        modelBuilder.Entity<WorkRow>(WorkRow.Configure);
        modelBuilder.Entity<WorkMarkRow>(WorkMarkRow.Configure);
        foreach (IMutableEntityType table in modelBuilder.Model.GetEntityTypes())
        {
            if (table.ClrType.IsAssignableTo(typeof(TableRow)))
                table.SetTableName(prefix + table.GetTableName());
        }

        return modelBuilder;
    }
}
