using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Shop.Billing;

namespace MigratedBilling;

public sealed class BillingContext(DbContextOptions<BillingContext> options) : DbContext(options)
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    public DbSet<Entry> Entries => Set<Entry>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}
