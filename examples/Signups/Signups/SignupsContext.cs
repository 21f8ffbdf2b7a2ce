using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Signups;

/// <summary>The applications that use this class with the same database are one service.</summary>
public sealed class SignupsContext(DbContextOptions<SignupsContext> options) : DbContext(options)
{
    /// <summary>A file that both applications find from the folders of their projects.</summary>
    public const string LocalDatabase = "Data Source=../Signups/signups.db";

    public DbSet<Member> Members => Set<Member>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}
