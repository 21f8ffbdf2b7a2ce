using System.Globalization;
using Catga.Cluster.Locks;

namespace Catga.Store;

/// <summary>Checks fencing tokens in transactions of the replicated store.</summary>
public static class StoreFencing
{
    /// <summary>The prefix of the entries that contain the newest token of each resource.</summary>
    public const string KeyPrefix = "catga/fences/";

    /// <summary>
    /// Verifies that no newer token has been used for a resource, and records the token. Call this method in every
    /// transaction that changes the resource.
    /// </summary>
    /// <param name="transaction">The transaction that changes the resource.</param>
    /// <param name="resource">The name of the resource. You can choose any name.</param>
    /// <param name="token">The fencing token of the lock or of the leader.</param>
    /// <returns>
    /// A successful result, or an error with the code <see cref="CatgaErrorCodes.Fenced"/>. Return the error from the
    /// handler to roll back the transaction.
    /// </returns>
    public static CatgaResult<Unit> CheckFence(this IStoreTransaction transaction, string resource, FencingToken token)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        ArgumentException.ThrowIfNullOrEmpty(resource);
        string key = KeyPrefix + resource;
        if (transaction.TryGet<string>(key, out string? text))
        {
            FencingToken newest = new(long.Parse(text, CultureInfo.InvariantCulture));
            if (token < newest)
                return FencedResource.CreateError(resource, token, newest);
            if (token == newest)
                return CatgaResult.Success();
        }

        transaction.Put(key, token.ToString());
        return CatgaResult.Success();
    }
}
