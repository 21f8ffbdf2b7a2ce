namespace Catga.Compare.Load.Application;

/// <summary>A command that inserts a row.</summary>
internal sealed record SaveOrder(long Number) : ICommand;

internal sealed class SaveOrderHandler(ShopContext context) : IRequestHandler<SaveOrder>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(SaveOrder request, CancellationToken cancellationToken)
    {
        context.Orders.Add(new(request.Number, "book"));
        return new(CatgaResult.Success());
    }
}
