namespace My_Service;

public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
}

public sealed class Order
{
    public required Guid Id { get; init; }

    public required string Item { get; init; }

    /// <summary>How many mails the customer has got about the order.</summary>
    public int Mails { get; set; }
}
