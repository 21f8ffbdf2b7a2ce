using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Rollout;

internal sealed class SalesContext(DbContextOptions<SalesContext> options) : DbContext(options)
{
    /// <summary>Writes an effect at once, so that the handler holds a connection from here on.</summary>
    internal Task<int> SaveAsync(string step, int sale, CancellationToken cancellationToken)
    {
        Add(new Effect(Guid.NewGuid(), step, sale, TimeProvider.System.GetUtcNow()));
        return SaveChangesAsync(cancellationToken);
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.UseCatga().Entity<Effect>();
}
