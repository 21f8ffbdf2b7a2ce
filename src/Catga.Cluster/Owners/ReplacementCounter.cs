namespace Catga.Cluster.Owners;

/// <summary>Counts how often the claim on a key is replaced, for one minute from the first time.</summary>
/// <param name="capacity">The maximum number of keys. Beyond it, the oldest count is dropped.</param>
/// <param name="clock">The clock of this node.</param>
internal sealed class ReplacementCounter(int capacity, TimeProvider clock)
{
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Name, string Key), int> _counts = [];
    private readonly Queue<((string Name, string Key) Claim, long Since)> _windows = new();

    /// <summary>Counts one replacement.</summary>
    /// <returns>The number of replacements in the key's current minute, including this one.</returns>
    public int CountReplacement((string Name, string Key) claim)
    {
        lock (_lock)
        {
            while (_windows.Count > 0 && clock.GetElapsedTime(_windows.Peek().Since) >= Window)
                _counts.Remove(_windows.Dequeue().Claim);

            if (!_counts.TryGetValue(claim, out int count))
            {
                if (_windows.Count == capacity)
                    _counts.Remove(_windows.Dequeue().Claim);
                _windows.Enqueue((claim, clock.GetTimestamp()));
            }

            return _counts[claim] = count + 1;
        }
    }
}
