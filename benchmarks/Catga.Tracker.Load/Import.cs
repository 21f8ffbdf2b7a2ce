namespace Catga.Tracker.Load;

internal sealed record Import(int Count, string Name) : ICommand;

internal sealed record AddProduct(string Name) : ICommand;

internal sealed class ImportHandler(ISender sender) : IRequestHandler<Import>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Import request, CancellationToken cancellationToken)
    {
        for (int index = 0; index < request.Count; index++)
            (await sender.SendAsync(new AddProduct(request.Name), cancellationToken)).GetValueOrThrow();
        return Unit.Value;
    }
}

internal sealed class AddProductHandler(Catalog catalog) : IRequestHandler<AddProduct>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(AddProduct request, CancellationToken cancellationToken)
    {
        catalog.Add(new Product { Name = request.Name });
        return new(Unit.Value);
    }
}
