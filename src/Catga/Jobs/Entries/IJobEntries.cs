namespace Catga.Jobs.Entries;

/// <summary>Values with ordered keys, as one transaction or one state of a store has them.</summary>
internal interface IJobEntries
{
    T? Get<T>(string key)
        where T : class;

    /// <summary>Reads the entries with a prefix in the order of their keys, as far as the caller goes.</summary>
    IEnumerable<(string Key, T Value)> Scan<T>(string prefix, string? after = null)
        where T : class;

    void Put<T>(string key, T value)
        where T : class;

    void Delete(string key);
}
