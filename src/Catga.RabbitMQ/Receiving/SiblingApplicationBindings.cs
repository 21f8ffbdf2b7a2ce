using System.Collections.Concurrent;
using Catga.Messaging;
using Catga.RabbitMQ.Formats;
using Microsoft.Extensions.Hosting;

namespace Catga.RabbitMQ.Receiving;

/// <summary>Tracks what the service's other applications receive, even while they are down.</summary>
internal sealed class SiblingApplicationBindings(
    IMessageFormat format, IHostEnvironment environment, TimeProvider clock)
{
    internal const string List = "binding";

    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(30);

    // Only what was found is cached, because an application can start at any time.
    private readonly ConcurrentDictionary<string, (string Value, long Time)> _cache = new(StringComparer.Ordinal);
    private ISharedServiceMetadataStore? _records;

    /// <summary>Records the queues and messages of this application, before it binds them.</summary>
    internal Task JoinAsync(
        ISharedServiceMetadataStore records, ILookup<string, IncomingMessage> queues,
        CancellationToken cancellationToken)
    {
        _records = records;
        IEnumerable<(string, string)> bindings =
            from queue in queues
            from message in queue
            from name in format.NamesOf(message)
            select ($"{queue.Key}\n{name}", message.Name);
        return records.ReplaceAsync(
            List,
            environment.ApplicationName,
            bindings.Concat(queues.Select(queue => (queue.Key, queue.Key))),
            cancellationToken);
    }

    /// <summary>Whether another application reads a queue. It is false while the records cannot be read.</summary>
    internal async Task<bool> ReadsAsync(string queue, CancellationToken cancellationToken)
    {
        try
        {
            return await FindAsync(queue, cancellationToken).ConfigureAwait(false) is not null;
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return false; // The message then fails its attempt, which is logged and retried.
        }
    }

    /// <summary>Finds the registered name of a message that another application gets from a queue, or null.</summary>
    internal async Task<string?> FindMessageAsync(
        string queue, IEnumerable<string> namesOnBus, CancellationToken cancellationToken)
    {
        foreach (string name in namesOnBus)
        {
            if (await FindAsync($"{queue}\n{name}", cancellationToken).ConfigureAwait(false) is { } registered)
                return registered;
        }

        return null;
    }

    private async Task<string?> FindAsync(string key, CancellationToken cancellationToken)
    {
        if (_records is null)
            return null;
        if (_cache.TryGetValue(key, out (string Value, long Time) last) && clock.GetElapsedTime(last.Time) < CacheTime)
            return last.Value;

        SharedServiceMetadataEntry[] entries =
            await _records.FindAsync(List, key, cancellationToken).ConfigureAwait(false);
        string? value = Array.Find(entries, entry => entry.Application != environment.ApplicationName)?.Value;
        if (value is not null)
            _cache[key] = (value, clock.GetTimestamp());
        return value;
    }
}
