using Catga;
using Catga.Store;

namespace DeviceHub;

internal sealed record StoreReceipt(Guid MessageId, string Text) : ICommand, IIdentified;

internal sealed class StoreReceiptHandler(IStoreTransaction transaction) : IRequestHandler<StoreReceipt>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(StoreReceipt request, CancellationToken cancellationToken)
    {
        // Each execution uses a new key, so a test sees a command that takes effect twice.
        transaction.Put($"receipt/{Guid.CreateVersion7()}", request.Text);
        return new(CatgaResult.Success());
    }
}
