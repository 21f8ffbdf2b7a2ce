using Catga.Jobs.Entries;

namespace Catga.Jobs.Stores;

/// <summary>Keeps jobs and runs in this process's memory, for tests and for applications without a store.</summary>
internal sealed class InMemoryJobStore(JobSignals? signals = null) : OrderedJobStore, IOrderedKeyValueView
{
    private readonly Lock _lock = new();
    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);
    private readonly Dictionary<string, object> _values = new(StringComparer.Ordinal);

    public override bool IsInTransaction => false;

    public override IHandlerDescriptorStore? Handlers => null;

    public override ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        lock (_lock)
            return new(this.TryApply(changes));
    }

    public override void Announce(string queue) => signals?.Wake(queue);

    T? IOrderedKeyValueView.Get<T>(string key)
        where T : class => (T?)_values.GetValueOrDefault(key);

    // Each prefix ends with a separator, so the next character ends the range.
    IEnumerable<(string Key, T Value)> IOrderedKeyValueView.Scan<T>(string prefix, string? after) =>
        _keys.GetViewBetween(after ?? prefix, prefix[..^1] + (char)(prefix[^1] + 1))
            .Where(key => key != after)
            .Select(key => (key, (T)_values[key]));

    void IOrderedKeyValueView.Put<T>(string key, T value)
    {
        _keys.Add(key);
        _values[key] = value;
    }

    void IOrderedKeyValueView.Delete(string key)
    {
        _keys.Remove(key);
        _values.Remove(key);
    }

    internal override ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        Func<IOrderedKeyValueView, IEnumerable<T>> query, CancellationToken cancellationToken)
    {
        lock (_lock)
            return new([.. query(this)]);
    }
}
