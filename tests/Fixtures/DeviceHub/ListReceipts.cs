using Catga;
using Catga.Store;

namespace DeviceHub;

internal sealed record ListReceipts : IQuery<string[]>;

internal sealed class ListReceiptsHandler(IStoreReader store) : IRequestHandler<ListReceipts, string[]>
{
    private const int MostReceipts = 1_000_000;

    public ValueTask<CatgaResult<string[]>> HandleAsync(ListReceipts request, CancellationToken cancellationToken) =>
        new(store.Scan<string>("receipt/", MostReceipts).Select(entry => entry.Value).ToArray());
}
