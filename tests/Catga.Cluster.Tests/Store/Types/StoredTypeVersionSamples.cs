using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Store;

namespace Catga.Cluster.Tests.Store.Types;

/// <summary>The releases of one type in docs/guides/store-types.md.</summary>
internal static class StoredTypeVersionSamples
{
    internal abstract record StoredValue
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Unknown { get; set; }
    }

    internal static class First
    {
        internal sealed record Customer(string Name, string? Fax) : StoredValue;
    }

    internal static class Added
    {
        internal sealed record Customer(string Name, string? Fax, bool Blocked = false) : StoredValue;
    }

    internal static class Renamed
    {
        internal sealed record Customer([property: JsonPropertyName("name")] string FullName, string? Fax) : StoredValue;
    }

    internal static class Removed
    {
        internal sealed record Customer(string Name) : StoredValue;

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
            {
                if (customer.Unknown?.Remove("fax") == true)
                    transaction.Put(key, customer);
            }

            return page.Count > 0 ? page[^1].Key : "";
        }
    }
}
