using Catga.EntityFrameworkCore;
using Microsoft.AspNetCore.DataProtection.EntityFrameworkCore;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.Identity.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using TeamTasks.Application;
using TeamTasks.Domain;

namespace TeamTasks.Infrastructure;

/// <summary>
/// The database. Its tables contain the tasks, the users, the keys that protect logins, and the messages of the outbox.
/// </summary>
internal abstract class TeamContext(DbContextOptions options)
    : IdentityUserContext<IdentityUser>(options), IDataProtectionKeyContext, ITeamDatabase
{
    public DbSet<TeamTask> Tasks => Set<TeamTask>();

    public DbSet<Activity> Activities => Set<Activity>();

    public DbSet<DataProtectionKey> DataProtectionKeys => Set<DataProtectionKey>();

    protected override void OnModelCreating(ModelBuilder builder)
    {
        base.OnModelCreating(builder);
        builder.UseCatga();
        builder.Entity<TeamTask>(task =>
        {
            task.Property(each => each.Id).ValueGeneratedNever();
            task.Property(each => each.Title).HasMaxLength(TeamTask.LongestTitle);

            // If two users complete a task at the same time, only the first one succeeds.
            task.Property(each => each.CompletedBy).IsConcurrencyToken();
            task.HasIndex(each => new { each.CreatedBy, each.CompletedBy });
        });
    }
}

/// <summary>The context for a SQLite file. Each database provider has its own migrations.</summary>
internal sealed class SqliteContext(DbContextOptions<SqliteContext> options) : TeamContext(options);

/// <summary>The database on a PostgreSQL server.</summary>
internal sealed class PostgresContext(DbContextOptions<PostgresContext> options) : TeamContext(options);
