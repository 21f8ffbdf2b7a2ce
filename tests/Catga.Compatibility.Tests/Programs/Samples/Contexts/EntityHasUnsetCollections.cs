// A tracked entity has fields whose default values cannot be enumerated.
// Uses: Ledger
using System.Collections.Immutable;

WebApplication app = await Ledger.StartAsync(NewSqlite());
await using Request request = new(app);
await request.Ledger.Add(new Basket()).Context.SaveChangesAsync();

Assert.True(await request.SendAsync(async () => request.Write("saved")));
Assert.False(await request.SendAsync(async () => request.Write("refused"), refuses: true));

Assert.Equal(["saved"], await request.ReadNotesAsync());

partial class Ledger
{
    partial void AddEntities(ModelBuilder model) => model.Entity<Basket>().ComplexProperty(basket => basket.Price);
}

class Basket
{
    public ImmutableArray<string> Warnings;
    public ArraySegment<byte> Picture;
    public IReadOnlyList<int> Boxed = default(ImmutableArray<int>);

    public int Id { get; set; }
    public Price Price { get; set; } = new();
}

class Price
{
    internal ImmutableArray<int> Steps;

    public int Cents { get; set; }
}
