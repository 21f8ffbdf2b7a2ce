using Catga.Store;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Store.Types;

/// <summary>The migration in docs/guides/change-message.md.</summary>
internal static class StoredTypeVersionSamples
{
    internal static class Removed
    {
        internal static IServiceCollection Register(IServiceCollection services) =>
            services.AddConversion<Customer>(json => json.Remove("fax"));

        internal sealed record Customer(string Name);

        internal static async Task MigrateAsync(IReplicatedStore store, CancellationToken cancellationToken)
        {
            string after = "";
            do
            {
                CatgaResult<string> page = await store.TransactAsync<string>(
                    (transaction, _) => new(MigratePage(transaction, after)), cancellationToken);
                after = page.GetValueOrThrow();
            }
            while (after.Length > 0);
        }

        private static string MigratePage(IStoreTransaction transaction, string after)
        {
            IReadOnlyList<StoreEntry<Customer>> page = transaction.Scan<Customer>("customers/", max: 100, after);
            foreach ((string key, Customer customer, _) in page)
                transaction.Put(key, customer);

            return page.Count > 0 ? page[^1].Key : "";
        }
    }
}
