// Release: afc9352
// An application has extension methods with the signatures that Catga has added since.
using Shop;

ValueTask<CatgaResult<Unit>> Refuse() => new(CatgaError.Conflict("No."));

await Assert.ThrowsAsync<InvalidOperationException>(() => Refuse().GetValueOrThrowAsync());
await Assert.ThrowsAsync<InvalidOperationException>(() => Refuse().ThrowIfFailedAsync());

namespace Shop
{
    static class Results
    {
        public static async Task<T> GetValueOrThrowAsync<T>(this ValueTask<CatgaResult<T>> sending) => (await sending).Value;

        public static async Task ThrowIfFailedAsync(this ValueTask<CatgaResult<Unit>> sending) => _ = (await sending).Value;
    }
}
