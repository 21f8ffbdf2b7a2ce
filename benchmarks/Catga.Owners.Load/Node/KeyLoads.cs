using System.Collections.Concurrent;

namespace Catga.Owners.Load.Node;

/// <summary>Runs an operation for many keys at once, and keeps the keys that this node has acquired.</summary>
internal sealed class KeyLoads(IOwnerLibrary library)
{
    // A call that was sent to a dead node must not hide that the key has a new owner.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<string, HeldKey> _held = new(StringComparer.Ordinal);

    /// <summary>Returns the message of each failure.</summary>
    public async Task<string[]> AcquireAsync(string[] keys, bool mustBeLocal) =>
        [.. (await Task.WhenAll(keys.Select(key => TryAcquireAsync(key, mustBeLocal)))).OfType<string>()];

    /// <summary>Returns the number of keys that this node held.</summary>
    public async Task<int> ReleaseAsync(string[] keys)
    {
        HeldKey[] held = [.. keys.Select(key => _held.TryRemove(key, out HeldKey? own) ? own : null).OfType<HeldKey>()];
        await Task.WhenAll(held.Select(key => key.ReleaseAsync().AsTask()));
        return held.Length;
    }

    public int CountLost(string[] keys) =>
        keys.Count(key => _held.TryGetValue(key, out HeldKey? held) && held.Lost.IsCancellationRequested);

    /// <summary>Calls each key once, and returns the process ID of its owner, or null.</summary>
    public Task<int?[]> FindOwnersAsync(string[] keys) =>
        Task.WhenAll(keys.Select(key => library.CallAsync(key, CancellationToken.None).AsTask()));

    /// <summary>Calls each key until it answers, and returns the process ID of its owner.</summary>
    public Task<int[]> WaitForOwnersAsync(string[] keys, CancellationToken cancellationToken) =>
        Task.WhenAll(keys.Select(key => WaitForOwnerAsync(key, cancellationToken)));

    private async Task<string?> TryAcquireAsync(string key, bool mustBeLocal)
    {
        try
        {
            _held[key] = await library.AcquireAsync(key, mustBeLocal);
            return null;
        }
        catch (Exception failure)
        {
            return failure.Message;
        }
    }

    private async Task<int> WaitForOwnerAsync(string key, CancellationToken cancellationToken)
    {
        while (true)
        {
            using CancellationTokenSource timeout = new(CallTimeout);
            try
            {
                if (await library.CallAsync(key, timeout.Token).AsTask().WaitAsync(timeout.Token) is { } owner)
                    return owner;
            }
            catch (OperationCanceledException)
            {
                // The key has no owner yet.
            }

            await Task.Delay(RetryDelay, cancellationToken);
        }
    }
}
