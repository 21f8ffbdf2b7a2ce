using Catga.Store;

namespace Catga.Compare.Load.Application;

/// <summary>A command that replaces a list of 4,000 items in the replicated store.</summary>
internal sealed record WriteList : ICommand;

internal sealed record ListItem(long Id, string Name, decimal Price);

// Only some setups have a store, and the others would refuse a constructor that needs one.
internal sealed class WriteListHandler(IServiceProvider services) : IRequestHandler<WriteList>
{
    private static readonly List<ListItem> Items =
        [.. Enumerable.Range(0, 4_000).Select(id => new ListItem(id, "book", 7))];

    public ValueTask<CatgaResult<Unit>> HandleAsync(WriteList request, CancellationToken cancellationToken)
    {
        services.GetRequiredService<IStoreTransaction>().Put("list", Items);
        return new(CatgaResult.Success());
    }
}
