using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Catga.EntityFrameworkCore;

/// <summary>Adds the tables of Catga to the model of the application.</summary>
public static class ModelBuilderExtensions
{
    private const int LongestPrefix = 20;

    /// <summary>
    /// Adds all tables of Catga. Call this method at the end of <c>OnModelCreating</c>; the next migration then creates
    /// the tables. They are those of version 2 in each release.
    /// </summary>
    /// <param name="modelBuilder">The model of the application's <see cref="DbContext"/>.</param>
    /// <param name="prefix">Is put before the name of each table, as in <see cref="AddCatgaModel"/>.</param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder UseCatga(this ModelBuilder modelBuilder, string prefix = "") =>
        modelBuilder.AddCatgaModel(version: 2, prefix);

    /// <summary>Adds a version of the tables of Catga. A new application calls <see cref="UseCatga"/>.</summary>
    /// <param name="modelBuilder">The model of the application's <see cref="DbContext"/>.</param>
    /// <param name="version">
    /// The version of the tables. Each version and the default stay as they are in all later releases, so an upgrade
    /// needs no migration until you ask for a higher one. Version 1 has the tables of <see cref="AddCatgaTables"/>,
    /// <see cref="AddCatgaLeases"/> and <see cref="AddCatgaJobs"/>. Version 2 adds those of <see cref="AddCatgaWork"/>.
    /// </param>
    /// <param name="prefix">
    /// Is put before the name of each table, so that several services can use one database. It has at most 20 letters,
    /// digits or underscores.
    /// </param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder AddCatgaModel(this ModelBuilder modelBuilder, int version = 1, string prefix = "")
    {
        ArgumentNullException.ThrowIfNull(prefix);
        if (version is not (1 or 2))
            throw new ArgumentOutOfRangeException(nameof(version), version, "This release has the versions 1 and 2.");

        // Databases cut long names off, also those of the indexes.
        if (prefix.Length > LongestPrefix || !prefix.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
        {
            throw new ArgumentException(
                $"The prefix must have at most {LongestPrefix} letters, digits or underscores.", nameof(prefix));
        }

        modelBuilder.AddCatgaTables().AddCatgaLeases().AddCatgaJobs();
        if (version >= 2)
            modelBuilder.AddCatgaWork();
        foreach (IMutableEntityType table in modelBuilder.Model.GetEntityTypes())
        {
            if (table.ClrType.IsAssignableTo(typeof(TableRow)))
                table.SetTableName(prefix + table.GetTableName());
        }

        return modelBuilder;
    }

    /// <summary>
    /// Adds the tables <c>CatgaOutbox</c>, <c>CatgaReplies</c> and <c>CatgaFences</c>. Call this method in
    /// <c>OnModelCreating</c>; the next migration then creates the tables.
    /// </summary>
    /// <param name="modelBuilder">The model of the application's <see cref="DbContext"/>.</param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder AddCatgaTables(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        modelBuilder.Entity<OutboxRow>(OutboxRow.Configure);
        modelBuilder.Entity<ReplyRow>(ReplyRow.Configure);
        modelBuilder.Entity<FenceRow>(FenceRow.Configure);
        return modelBuilder;
    }

    /// <summary>
    /// Adds the table <c>CatgaLeases</c>, with which the database elects the leader of a cluster. Call this method in
    /// <c>OnModelCreating</c>, beside <see cref="AddCatgaTables"/>, if the application uses <c>AddDatabaseEngine</c>.
    /// </summary>
    /// <param name="modelBuilder">The model of the application's <see cref="DbContext"/>.</param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder AddCatgaLeases(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        modelBuilder.Entity<LeaseRow>(LeaseRow.Configure);
        return modelBuilder;
    }

    /// <summary>
    /// Adds the tables <c>CatgaJobs</c> and <c>CatgaJobRuns</c>, which scheduled jobs and delayed commands need. Call
    /// this method in <c>OnModelCreating</c>; the next migration then creates the tables.
    /// </summary>
    /// <param name="modelBuilder">The model of the application's <see cref="DbContext"/>.</param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder AddCatgaJobs(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        modelBuilder.Entity<JobRow>(JobRow.Configure);
        modelBuilder.Entity<JobRunRow>(JobRunRow.Configure);
        return modelBuilder;
    }

    /// <summary>
    /// Adds the tables <c>CatgaWork</c> and <c>CatgaWorkers</c>, which enqueued commands need. Call this method in
    /// <c>OnModelCreating</c>, beside <see cref="AddCatgaJobs"/>; the next migration then creates the tables.
    /// </summary>
    /// <param name="modelBuilder">The model of the application's <see cref="DbContext"/>.</param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder AddCatgaWork(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        modelBuilder.Entity<WorkRow>(WorkRow.Configure);
        modelBuilder.Entity<WorkMarkRow>(WorkMarkRow.Configure);
        return modelBuilder;
    }
}
