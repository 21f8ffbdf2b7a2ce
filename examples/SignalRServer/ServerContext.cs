using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace SignalRServer;

/// <summary>Contains only the tables of Catga, which elect the leader and store the fences of the claims.</summary>
internal sealed class ServerContext(DbContextOptions<ServerContext> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}
