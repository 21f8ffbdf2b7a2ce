// Release: 456fcfd
// Each way to call GetValueOrThrowAsync reaches Catga's method, also beside extensions with other signatures.
using System.Linq.Expressions;
using Shop;

ValueTask<CatgaResult<Unit>> Refuse() => new(CatgaError.Conflict("No."));
Func<ValueTask<CatgaResult<Unit>>, Task<Unit>> group = CatgaResultExtensions.GetValueOrThrowAsync;
Expression<Func<ValueTask<CatgaResult<Unit>>, Task>> tree = sending => sending.ThrowIfFailedAsync();

await Assert.ThrowsAsync<CatgaException>(() => Refuse().GetValueOrThrowAsync());
await Assert.ThrowsAsync<CatgaException>(() => CatgaResultExtensions.ThrowIfFailedAsync(Refuse()));
await Assert.ThrowsAsync<CatgaException>(() => group(Refuse()));
await Assert.ThrowsAsync<CatgaException>(() => new[] { Refuse() }.Select(CatgaResultExtensions.GetValueOrThrowAsync).Single());
await Assert.ThrowsAsync<CatgaException>(() => tree.Compile()(Refuse()));

namespace Shop
{
    static class Results
    {
        public static async Task<T> GetValueOrThrowAsync<T>(
            this ValueTask<CatgaResult<T>> sending, CancellationToken cancellationToken = default) => (await sending).Value;

        public static async Task ThrowIfFailedAsync<T>(this ValueTask<CatgaResult<T>> sending) => _ = (await sending).Value;
    }
}
