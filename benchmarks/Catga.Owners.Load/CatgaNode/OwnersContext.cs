using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace Catga.Owners.Load.CatgaNode;

/// <summary>A database that has only Catga's tables.</summary>
internal sealed class OwnersContext(DbContextOptions<OwnersContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}
