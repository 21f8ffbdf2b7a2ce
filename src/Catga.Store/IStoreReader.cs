using System.Diagnostics.CodeAnalysis;
using Catga.Dispatch;

namespace Catga.Store;

/// <summary>Reads from a snapshot of the store. Later changes do not affect the snapshot.</summary>
/// <remarks>
/// Inject this interface into a query handler that has <see cref="LinearizableReadAttribute"/>,
/// <see cref="LeaseReadAttribute"/> or <see cref="LocalReadAttribute"/>. Keys are sorted by their UTF-8 bytes.
/// </remarks>
[RequiresRegistration(typeof(IStoreReader), "AddReplicatedStore()")]
public interface IStoreReader
{
    /// <summary>Reads a value.</summary>
    /// <typeparam name="T">The type of the value.</typeparam>
    /// <param name="key">The key.</param>
    /// <param name="value">The value, if the entry exists.</param>
    /// <returns>Whether the entry exists.</returns>
    /// <exception cref="InvalidOperationException">The handler has no read consistency attribute.</exception>
    bool TryGet<T>(string key, [MaybeNullWhen(false)] out T value);

    /// <summary>Reads the entries whose keys start with a prefix, in the order of their keys.</summary>
    /// <typeparam name="T">The type of the values.</typeparam>
    /// <param name="prefix">The prefix; empty to read all entries.</param>
    /// <param name="max">The maximum number of entries; at least 1. Default: all entries.</param>
    /// <param name="after">
    /// The key after which the scan starts. To get the next page, pass the last key of the previous page. Default:
    /// null.
    /// </param>
    /// <returns>The entries.</returns>
    /// <exception cref="InvalidOperationException">The handler has no read consistency attribute.</exception>
    /// <exception cref="StoreException">
    /// The transaction has scanned more than <see cref="StoreOptions.MaxScannedEntries"/>.
    /// </exception>
    IReadOnlyList<StoreEntry<T>> Scan<T>(string prefix, int max = int.MaxValue, string? after = null);

    /// <summary>Reads a value.</summary>
    /// <typeparam name="T">The type of the value.</typeparam>
    /// <param name="key">The key.</param>
    /// <returns>The value; the default value if the entry does not exist.</returns>
    /// <exception cref="InvalidOperationException">The handler has no read consistency attribute.</exception>
    T? Get<T>(string key) => TryGet(key, out T? value) ? value : default;
}

/// <summary>An entry of the store.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Version">The log index of the last change; 0 if the current transaction has written the entry.</param>
public sealed record StoreEntry<T>(string Key, T Value, long Version);
