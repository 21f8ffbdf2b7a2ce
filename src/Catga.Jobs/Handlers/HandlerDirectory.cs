using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Background;
using Catga.Delivery;
using Catga.Jobs.Queues;

namespace Catga.Jobs.Handlers;

/// <summary>Records which handlers the service's processes have, including processes that are down.</summary>
/// <remarks>
/// A delivery can use a list that is a second old. So a process that changes the list waits for a second before it
/// relies on the change, unless no process has ever delivered anything.
/// </remarks>
internal sealed class HandlerDirectory(IRunStore store, StoreAccessRouter access, TimeProvider clock)
    : IRequestHandler<ExchangeHandlers, IReadOnlyList<string>>
{
    private const string HasReaders = "read";

    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly TimeProvider _real = clock.Real();
    private (Task<HandlerList> List, long Began)? _currentRead;

    internal bool IsUsed { get; } = store.Handlers is not null;

    /// <summary>The list that was read last, however old it is.</summary>
    internal HandlerList LastList { get; private set; } = new([]);

    public async ValueTask<CatgaResult<IReadOnlyList<string>>> HandleAsync(
        ExchangeHandlers request, CancellationToken cancellationToken) => CatgaResult.Success(
            await store.Handlers!.ExchangeAsync(request.Added, request.Removed, cancellationToken)
                .ConfigureAwait(false));

    /// <summary>Returns a list that has every change which was complete before this call.</summary>
    internal Task<HandlerList> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_currentRead is not { List: { IsFaulted: false, IsCanceled: false }, Began: var began }
                || _real.GetElapsedTime(began) >= Freshness)
            {
                long now = _real.GetTimestamp();
                _currentRead = (Task.Run(RefreshAsync, CancellationToken.None), now);
            }

            return _currentRead.Value.List.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Reads the list of the caller's database. It can be a tenant's, so the list is not cached.</summary>
    /// <remarks>Reading needs a second connection, which could wait for the caller's transaction.</remarks>
    internal async Task<HandlerList> ReadForCallerAsync(CancellationToken cancellationToken) =>
        IsUsed && !store.IsInTransaction
            ? new(await store.Handlers!.ExchangeAsync([], [], cancellationToken).ConfigureAwait(false))
            : LastList;

    /// <summary>Changes the list, and waits until no delivery can use an older one.</summary>
    internal async Task ChangeAsync(string[] added, string[] removed, CancellationToken cancellationToken)
    {
        if (added.Length + removed.Length > 0
            && (await ExchangeAsync(added, removed, cancellationToken).ConfigureAwait(false)).Has(HasReaders))
        {
            await Task.Delay(Freshness, _real, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Removes the records of a handler. Returns false if there are none.</summary>
    internal async Task<bool> RemoveAsync(string name, CancellationToken cancellationToken)
    {
        HandlerList list = IsUsed ? await ExchangeAsync([], [], cancellationToken).ConfigureAwait(false) : LastList;
        string[] entries = [.. list.Handlers.Where(each => each.Handler.Name == name).Select(each => each.Entry)];
        await ChangeAsync([], entries, cancellationToken).ConfigureAwait(false);
        return entries.Length > 0;
    }

    internal async Task<HandlerList> ExchangeAsync(
        string[] added, string[] removed, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(ReadTimeout, _real, cancellationToken);
        try
        {
            IReadOnlyList<string> entries = await (access.IsHere
                ? store.Handlers!.ExchangeAsync(added, removed, limit.Token)
                : access.AskThroughFailoverAsync(new ExchangeHandlers(added, removed), limit.Token))
                .ConfigureAwait(false);
            HandlerList last = LastList;
            return LastList = last.Entries.SetEquals(entries) ? last : new(entries);
        }
        catch (OperationCanceledException late) when (limit.HasPassed)
        {
            throw new TimeoutException($"The store did not return the list of handlers within {ReadTimeout}.", late);
        }
    }

    private Task<HandlerList> RefreshAsync() =>
        ExchangeAsync(LastList.Has(HasReaders) ? [] : [HasReaders], [], CancellationToken.None);
}

/// <summary>The entries of the directory: handlers as JSON, and a few flags.</summary>
internal sealed class HandlerList(IReadOnlyList<string> entries)
{
    internal HashSet<string> Entries { get; } = new(entries, StringComparer.Ordinal);

    internal (string Entry, RecordedHandler Handler)[] Handlers { get; } =
    [
        .. entries.Where(entry => entry.StartsWith('{'))
            .Select(entry => (entry, JsonSerializer.Deserialize(entry, HandlerJson.Default.RecordedHandler)!)),
    ];

    internal ILookup<string, RecordedHandler> ByMessage => field ??= Handlers
        .SelectMany(each => each.Handler.Messages, (each, message) => (each.Handler, message))
        .ToLookup(each => each.message, each => each.Handler, StringComparer.Ordinal);

    /// <summary>Caches the handlers of each event that this process lacks.</summary>
    internal ConcurrentDictionary<(string? Name, Type? Content), RecordedHandler[]> Unserved { get; } = [];

    /// <summary>The queues that have had runs with keys, by the key of their handler's name.</summary>
    private ILookup<string, string> OrderedQueues => field ??= Entries.Select(entry => entry.Split(' '))
        .Where(words => words is ["ordered", _, _]).ToLookup(words => words[1], words => words[2]);

    internal static string Write(RecordedHandler handler) =>
        JsonSerializer.Serialize(handler, HandlerJson.Default.RecordedHandler);

    /// <summary>The flag that later events of a handler may have to wait behind runs in a queue.</summary>
    internal static string OrderFlag(string handler, string queue) =>
        $"ordered {IHandlerDescriptorStore.KeyOf(handler)} {queue}";

    internal IEnumerable<string> OrderedQueuesOf(string handler) =>
        OrderedQueues.Count == 0 ? [] : OrderedQueues[IHandlerDescriptorStore.KeyOf(handler)];

    internal bool Has(string entry) => Entries.Contains(entry);
}

/// <summary>Changes and reads the directory on the leader.</summary>
[MessageName("catga.jobs.exchange_handlers")]
internal sealed record ExchangeHandlers(IReadOnlyList<string> Added, IReadOnlyList<string> Removed)
    : IRequest<IReadOnlyList<string>>;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RecordedHandler))]
internal sealed partial class HandlerJson : JsonSerializerContext;
