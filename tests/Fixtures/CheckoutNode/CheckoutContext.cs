using Catga.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;

namespace CheckoutNode;

internal sealed class CheckoutContext(DbContextOptions<CheckoutContext> options) : DbContext(options)
{
    public DbSet<Checkout> Checkouts => Set<Checkout>();

    public DbSet<Outcome> Outcomes => Set<Outcome>();

    /// <summary>Returns the outcomes of each order in alphabetical order, such as "cancel refund".</summary>
    internal async Task<Dictionary<Guid, string>> ReadOutcomesAsync(CancellationToken cancellationToken) =>
        (await Outcomes.OrderBy(outcome => outcome.Text).ToArrayAsync(cancellationToken))
            .GroupBy(outcome => outcome.OrderId, outcome => outcome.Text)
            .ToDictionary(order => order.Key, order => string.Join(' ', order));

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

/// <summary>A shipment, a cancellation or a refund. Doing one twice adds two rows.</summary>
internal sealed record Outcome(Guid Id, Guid OrderId, string Text);
