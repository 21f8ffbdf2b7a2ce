using System.Buffers;
using System.Text;
using Catga.Background;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.KeyedTasks;

/// <summary>The keys of one task, as this node last read them. Only the node's balancing loop calls it.</summary>
internal sealed class KeySourceCache(KeyedTaskDefinition task, KeyedTaskServices shared)
{
    public const int MaxKeyLength = 200;

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    private readonly LogThrottle _logThrottle = new(shared.Clock);
    private Task _readTask = Task.CompletedTask;
    private long? _askedAt;
    private volatile KeySourceResult? _lastList;
    private volatile KeyProblem? _failure;

    /// <summary>The keys that can run; null before they were read for the first time.</summary>
    public IReadOnlySet<string>? Keys => _lastList?.Keys;

    /// <summary>Sentences about the keys that cannot run, and about a source that fails.</summary>
    public IEnumerable<KeyProblem> Problems => new[] { _lastList?.Refusal, _failure }.OfType<KeyProblem>();

    public bool IsDue => _askedAt is not { } askedAt
        || shared.Clock.GetElapsedTime(askedAt) >= (_lastList is null ? shared.Round : shared.Options.RefreshInterval);

    /// <summary>
    /// Reads the keys again. A slow source must not delay this round, so a late result is used in a later one.
    /// </summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        if (!_readTask.IsCompleted || (task.FixedKeys is not null && _lastList is not null))
            return;

        _askedAt = shared.Clock.GetTimestamp();
        _readTask = ReadAsync(cancellationToken);
        await _readTask.WaitAsync(shared.Round, shared.Clock, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(ReadTimeout, shared.Clock, cancellationToken);
        CancellationToken token = limit.Token;
        try
        {
            // On another thread, because the source may block, and without waiting for one that ignores its token.
            KeySourceResult listed =
                await Task.Run(() => ListAsync(token), token).WaitAsync(token).ConfigureAwait(false);
            if (listed.Refusal is { } refusal && refusal != _lastList?.Refusal)
                KeyedTaskLog.Refused(shared.Logger, refusal.Text);
            if (listed.Keys.Count == 0 && _lastList is { Keys.Count: > 0 and var before })
                KeyedTaskLog.SourceIsEmpty(shared.Logger, task.Name, before);
            _lastList = listed;
            _failure = null;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // The health check is public, so it omits the exception's message.
            string reason = limit.HasPassed
                ? $"did not respond within {ReadTimeout.TotalSeconds} s"
                : $"failed with {failure.GetType().Name}";
            _failure = new($"The key source of {task.Name} {reason}; see the log.");
            if (_logThrottle.ShouldLog(task.Name, reason))
                KeyedTaskLog.SourceFailed(shared.Logger, failure, task.Name, reason);
        }
    }

    private async Task<KeySourceResult> ListAsync(CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = shared.Scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            IEnumerable<string> all =
                await task.ListKeys(scope.ServiceProvider, cancellationToken).ConfigureAwait(false)
                ?? throw new InvalidOperationException("The key source returned null instead of a list of keys.");
            HashSet<string> keys = new(StringComparer.Ordinal);
            SortedSet<string> faults = new(StringComparer.Ordinal);
            foreach (string key in all)
            {
                if (FindFault(key) is { } fault)
                    faults.Add(fault);
                else
                    keys.Add(key);
            }

            return new(keys, faults.Count == 0
                ? null
                : KeyProblem.Of($"{task.Name} rejected some keys and runs the others", faults, quote: ""));
        }
    }

    /// <summary>Returns why a key is not valid, as a part of a sentence; null if it is valid.</summary>
    public static string? FindFault(string? key) =>
        string.IsNullOrWhiteSpace(key) ? "a key is empty"
        : key.Length > MaxKeyLength
            ? $"'{Printable(key[..40])}…' has {key.Length} characters, but the limit is {MaxKeyLength}"
        : !IsValidText(key) ? $"'{Printable(key)}' is not valid Unicode"
        : null;

    // JSON would replace half of a surrogate pair, so the leader would see another key.
    private static bool IsValidText(ReadOnlySpan<char> text)
    {
        while (Rune.DecodeFromUtf16(text, out _, out int length) == OperationStatus.Done)
            text = text[length..];
        return text.IsEmpty;
    }

    private static string Printable(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text));

    private sealed record KeySourceResult(HashSet<string> Keys, KeyProblem? Refusal);
}

/// <summary>Formats lists of keys for the log and the dashboard.</summary>
internal static class KeyListFormatter
{
    private const int MaxNamed = 10;

    public static string Join(IReadOnlyCollection<string> keys, string quote = "'") =>
        string.Join(", ", keys.Order(StringComparer.Ordinal).Take(MaxNamed)
            .Select(key => $"{quote}{LogSafeText.Escape(key)}{quote}"))
        + (keys.Count > MaxNamed ? $" and {keys.Count - MaxNamed} more" : "");
}
