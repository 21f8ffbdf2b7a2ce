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
    /// creates the tables. In every release, this method adds the version 2 tables.
    /// </summary>
    /// <param name="modelBuilder">The model builder of the application's <see cref="DbContext"/>.</param>
    /// <param name="prefix">The prefix for each table name, as in <see cref="AddCatgaModel"/>.</param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder UseCatga(this ModelBuilder modelBuilder, string prefix = "") =>
        modelBuilder.AddCatgaModel(version: 2, prefix);

    /// <summary>
    /// Adds a specific version of Catga's tables. New applications should call <see cref="UseCatga"/>.
    /// </summary>
    /// <param name="modelBuilder">The model builder of the application's <see cref="DbContext"/>.</param>
    /// <param name="version">
    /// The table version. Existing versions and the default never change in later releases, so an upgrade needs no
    /// migration until you request a higher version. Version 1 has the tables of <see cref="AddCatgaTables"/>,
    /// <see cref="AddCatgaLeases"/> and <see cref="AddCatgaJobs"/>. Version 2 adds those of <see cref="AddCatgaWork"/>.
    /// </param>
    /// <param name="prefix">
    /// The prefix for each table name, so that several services can share a database. At most 20 letters, digits or
    /// underscores.
    /// </param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder AddCatgaModel(this ModelBuilder modelBuilder, int version = 1, string prefix = "")
    {
        ArgumentNullException.ThrowIfNull(prefix);
        if (version is not (1 or 2))
            throw new ArgumentOutOfRangeException(nameof(version), version, "The version must be 1 or 2.");

        // Databases truncate long names, including index names, so limit the prefix.
        if (prefix.Length > MaxPrefixLength
            || !prefix.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
        {
            throw new ArgumentException(
                $"The prefix must have at most {MaxPrefixLength} letters, digits or underscores.", nameof(prefix));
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
    /// <param name="modelBuilder">The model builder of the application's <see cref="DbContext"/>.</param>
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
    /// Adds the <c>CatgaLeases</c> table, which is used to elect the cluster leader. If the application uses
    /// <c>AddDatabaseEngine</c>, call this method in <c>OnModelCreating</c> together with <see cref="AddCatgaTables"/>.
    /// </summary>
    /// <param name="modelBuilder">The model builder of the application's <see cref="DbContext"/>.</param>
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
    /// <param name="modelBuilder">The model builder of the application's <see cref="DbContext"/>.</param>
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
    /// <c>OnModelCreating</c>, together with <see cref="AddCatgaJobs"/>; the next migration then creates the tables.
    /// </summary>
    /// <param name="modelBuilder">The model builder of the application's <see cref="DbContext"/>.</param>
    /// <returns>The same model builder.</returns>
    public static ModelBuilder AddCatgaWork(this ModelBuilder modelBuilder)
    {
        ArgumentNullException.ThrowIfNull(modelBuilder);
        modelBuilder.Entity<WorkRow>(WorkRow.Configure);
        modelBuilder.Entity<WorkMarkRow>(WorkMarkRow.Configure);
        return modelBuilder;
    }
}
