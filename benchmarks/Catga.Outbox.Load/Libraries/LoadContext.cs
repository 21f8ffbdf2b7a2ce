using Microsoft.EntityFrameworkCore;

namespace Catga.Outbox.Load.Libraries;

/// <summary>The database of the application, which is the same for all libraries.</summary>
public class LoadContext(DbContextOptions options) : DbContext(options)
{
    public const int Keys = 100;

    // The JSON of a message has about 200 bytes.
    public static readonly string Text = new('x', 160);

    public static string KeyOf(long number) => $"customer-{number % Keys}";

    public void AddOrder(long number) => Add(new Order { Id = number, Item = "book", Amount = 3 });

    public void AddParcel(long number) => Add(new Parcel { Id = number });

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Parcel>().ToTable("parcels")
            .Property(row => row.Id).HasColumnName("id").ValueGeneratedNever();
        modelBuilder.Entity<Order>(order =>
        {
            order.ToTable("orders");
            order.Property(row => row.Id).HasColumnName("id").ValueGeneratedNever();
            order.Property(row => row.Item).HasColumnName("item");
            order.Property(row => row.Amount).HasColumnName("amount");
        });
    }
}

/// <summary>An order.</summary>
public sealed class Order
{
    public long Id { get; init; }

    public required string Item { get; init; }

    public int Amount { get; init; }
}

/// <summary>What the handler of an order's message saves.</summary>
public sealed class Parcel
{
    public long Id { get; init; }
}
