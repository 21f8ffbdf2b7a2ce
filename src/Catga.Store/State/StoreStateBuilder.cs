namespace Catga.Store.State;

/// <summary>Collects the changes that one entry of the log makes to the state.</summary>
/// <param name="state">The state before the entry.</param>
/// <param name="counters">The counters, with the log index and the time of the entry.</param>
internal sealed class StoreStateBuilder(StoreState state, StoreCounters counters)
{
    private readonly OrderedMap[] _tables = [.. state.Tables];

    internal StoreCounters Counters { get; set; } = counters;

    /// <summary>The entries of users that were written or deleted. A deleted entry has no value.</summary>
    internal List<(byte[] Key, byte[]? Value)> Changes { get; } = [];

    /// <summary>How much memory all records use, in bytes.</summary>
    internal long Cost => _tables.Sum(table => table.Cost);

    internal OrderedMap this[StoreTable table] => _tables[(int)table];

    internal StoreState ToState() => new(Counters, _tables);

    internal void Put(StoreTable table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Put(table, new StoredRecord(key, value, Counters.Index));

    internal void Put(StoreTable table, StoredRecord record) => _tables[(int)table] = this[table].Put(record);

    internal void Remove(StoreTable table, StoredRecord record) => _tables[(int)table] = this[table].Remove(record);

    /// <summary>Writes several records. Skips records without a value.</summary>
    internal void Put(StoreTable table, IEnumerable<(byte[] Key, byte[]? Value)> records) =>
        _tables[(int)table] = this[table].Put(
            records.Where(record => record.Value is not null)
                .Select(record => new StoredRecord(record.Key, record.Value, Counters.Index)));

    /// <summary>Removes a record.</summary>
    /// <returns>Whether there was a record with this key.</returns>
    internal bool Remove(StoreTable table, ReadOnlySpan<byte> key)
    {
        OrderedMap before = this[table];
        _tables[(int)table] = before.Remove(key);
        return this[table] != before;
    }
}
