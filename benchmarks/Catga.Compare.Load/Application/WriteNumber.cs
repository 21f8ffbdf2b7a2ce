using Catga.Store;

namespace Catga.Compare.Load.Application;

/// <summary>A command that adds a key to the replicated store.</summary>
internal sealed record WriteNumber(long Number) : ICommand;

// Only some setups have a store, and the others would refuse a constructor that needs one.
internal sealed class WriteNumberHandler(IServiceProvider services) : IRequestHandler<WriteNumber>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(WriteNumber request, CancellationToken cancellationToken)
    {
        services.GetRequiredService<IStoreTransaction>().Put($"numbers/{request.Number}", request.Number);
        return new(CatgaResult.Success());
    }
}
