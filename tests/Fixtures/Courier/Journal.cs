using Catga;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Courier;

/// <summary>Adds entries in the transaction of their handler.</summary>
internal sealed class Journal(CourierContext database, Replica replica, CurrentRun run, TimeProvider clock)
{
    public Unit Add(string text)
    {
        database.Add(new Entry(Guid.NewGuid(), text, replica.Name, run.Id, clock.GetUtcNow()));
        return Unit.Value;
    }
}

/// <summary>Something that a handler has done. A handler that takes effect twice leaves two entries.</summary>
/// <param name="Id">A random ID.</param>
/// <param name="Text">The text of its message.</param>
/// <param name="Replica">The replica that ran the handler.</param>
/// <param name="Run">The ID of its run, if it had one.</param>
/// <param name="At">When the handler ran.</param>
public sealed record Entry(Guid Id, string Text, string Replica, Guid? Run, DateTimeOffset At);

internal sealed class CourierContext(DbContextOptions<CourierContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga().Entity<Entry>();
}
