namespace Catga.Jobs.Entries;

/// <summary>An ordered key-value view of one transaction or one snapshot of a store.</summary>
internal interface IOrderedKeyValueView
{
    T? Get<T>(string key)
        where T : class;

    /// <summary>Lazily enumerates the entries with a prefix, in key order.</summary>
    IEnumerable<(string Key, T Value)> Scan<T>(string prefix, string? after = null)
        where T : class;

    void Put<T>(string key, T value)
        where T : class;

    void Delete(string key);
}
