using Catga.Store;

namespace Catga.Compare.Load.Application;

/// <summary>A command that adds 1,000 keys with values of 100 bytes to the replicated store.</summary>
internal sealed record WritePage(long Number) : ICommand;

// Only some setups have a store, and the others would refuse a constructor that needs one.
internal sealed class WritePageHandler(IServiceProvider services) : IRequestHandler<WritePage>
{
    private static readonly string Value = new('x', 100);

    public ValueTask<CatgaResult<Unit>> HandleAsync(WritePage request, CancellationToken cancellationToken)
    {
        IStoreTransaction store = services.GetRequiredService<IStoreTransaction>();
        for (int key = 0; key < 1_000; key++)
            store.Put($"pages/{request.Number}/{key}", Value);
        return new(CatgaResult.Success());
    }
}
