namespace Catga.Compare.Load.Application;

/// <summary>An enqueued command that inserts a row.</summary>
internal sealed record AddParcel(long Number) : ICommand;

internal sealed class AddParcelHandler(ShopContext context, Tally tally) : IRequestHandler<AddParcel>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(AddParcel request, CancellationToken cancellationToken)
    {
        await tally.CountAsync();
        context.Parcels.Add(new(request.Number, "Main Street"));
        return CatgaResult.Success();
    }
}
