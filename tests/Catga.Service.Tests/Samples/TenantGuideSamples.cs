using Catga.AspNetCore;
using Catga.EntityFrameworkCore;

namespace Catga.Service.Tests.Samples;

/// <summary>The lines of the guide about tenants. They are compiled, and not run.</summary>
internal static class TenantGuideSamples
{
    internal static void Declare(WebApplicationBuilder builder)
    {
        builder.Services.AddTenantFromClaim("tenant");
    }

    internal sealed class ShopContext(DbContextOptions<ShopContext> options, CurrentTenant tenant) : DbContext(options)
    {
        public string? TenantId => tenant.Id;

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Invoice>().HasQueryFilter(invoice => invoice.TenantId == TenantId);
            modelBuilder.UseCatga();
        }
    }

    // A handler adds new Invoice(id, shop.TenantId).
    internal sealed record Invoice(Guid Id, string? TenantId);
}
