using Microsoft.EntityFrameworkCore;
using Shop.Billing;

namespace MassTransitBilling;

public sealed class BillingContext(DbContextOptions<BillingContext> options) : DbContext(options)
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    public DbSet<Entry> Entries => Set<Entry>();
}
