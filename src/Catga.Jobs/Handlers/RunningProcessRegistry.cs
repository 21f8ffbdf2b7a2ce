using System.Globalization;
using Catga.Background;
using Catga.Delivery;
using Catga.Jobs.Execution;

namespace Catga.Jobs.Handlers;

/// <summary>Knows which handlers and jobs the running processes of a database declare.</summary>
/// <remarks>
/// A process has two entries in the directory: <c>lease {id} {end in Unix milliseconds}</c>, which it renews, and
/// <c>declares {id} {digests}</c>. An id begins with the process's start time in ticks.
/// </remarks>
internal sealed class RunningProcessRegistry(
    HandlerDirectory directory, IRunStore store, ActiveRuns activeRuns, TimeProvider clock)
{
    internal const string HowLong = "A process that has crashed counts as running for 45 seconds.";
    internal static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Lease = RenewalInterval * 3;

    private readonly string _id = $"{clock.Real().GetUtcNow().UtcTicks}-{activeRuns.Worker}";

    internal bool IsUsed => directory.IsUsed && store is ISharedJobStore;

    private long Now => clock.Real().GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Records what this process declares, removes others' expired entries, and reads the list.</summary>
    internal async Task<HandlerList> RenewAsync(
        IEnumerable<RecordedHandler> handlers, IEnumerable<string> jobs, CancellationToken cancellationToken)
    {
        string[] digests = IsUsed ? [.. handlers.Select(DigestOf).Concat(jobs.Select(DigestOf))] : [];
        if (digests.Length == 0)
            return await directory.ExchangeAsync([], [], cancellationToken).ConfigureAwait(false);

        string[] lease = [$"lease {_id} {Now + (long)Lease.TotalMilliseconds}"];
        string[] former = [.. Find(directory.LastList, "lease", id => id == _id).Except(lease)];
        HandlerList list = await directory.ExchangeAsync(lease, former, cancellationToken).ConfigureAwait(false);

        string declaration = $"declares {_id} {string.Join(' ', digests)}";
        HashSet<string> running = FindRunning(list);
        string[] expired = FindEntries(list, id => id != _id && !running.Contains(id));
        return list.Has(declaration) && expired.Length == 0
            ? list
            : await directory.ExchangeAsync(list.Has(declaration) ? [] : [declaration], expired, cancellationToken)
                .ConfigureAwait(false);
    }

    internal async Task LeaveAsync(CancellationToken cancellationToken)
    {
        // A renewal that was canceled by shutdown may have left a lease that only the next read shows.
        for (HandlerList list = directory.LastList; FindEntries(list, id => id == _id) is [_, ..] own;)
            list = await directory.ExchangeAsync([], own, cancellationToken).ConfigureAwait(false);
    }

    internal bool HasHandler(HandlerList list, RecordedHandler handler) =>
        FindDigests(list).Contains(DigestOf(handler));

    /// <summary>Excludes the jobs that are declared by a process that started after this one.</summary>
    internal IEnumerable<string> ExceptThoseOfLater(HandlerList list, IEnumerable<string> jobs) =>
        jobs.ExceptBy(FindDigests(list, startedAfter: StartOf(_id)), DigestOf);

    internal async Task<bool> HaveJobAsync(string name, CancellationToken cancellationToken) =>
        FindDigests(await ReadAsync(cancellationToken).ConfigureAwait(false)).Contains(DigestOf(name));

    /// <summary>Finds the application of a running process that has a handler; null if there is none.</summary>
    internal async Task<string?> FindApplicationAsync(string handler, CancellationToken cancellationToken)
    {
        HandlerList list = await ReadAsync(cancellationToken).ConfigureAwait(false);
        return list.Handlers.Select(each => each.Handler)
            .FirstOrDefault(each => each.Name == handler && HasHandler(list, each))?.Application;
    }

    private static long StartOf(string id) => long.Parse(id.Split('-')[0], CultureInfo.InvariantCulture);

    private static string DigestOf(RecordedHandler handler) => DigestOf($"{handler.Application}\n{handler.Name}");

    private static string DigestOf(string name) => IHandlerDescriptorStore.KeyOf(name)[..10];

    private static IEnumerable<string> Find(HandlerList list, string kind, Func<string, bool> ofProcess) =>
        list.Entries.Where(entry => entry.Split(' ', 3) is [var first, var id, _] && first == kind && ofProcess(id));

    private static string[] FindEntries(HandlerList list, Func<string, bool> ofProcess) =>
        [.. Find(list, "declares", ofProcess), .. Find(list, "lease", ofProcess)];

    private Task<HandlerList> ReadAsync(CancellationToken cancellationToken) =>
        IsUsed ? directory.ExchangeAsync([], [], cancellationToken) : Task.FromResult(directory.LastList);

    private HashSet<string> FindRunning(HandlerList list) =>
    [
        .. from entry in Find(list, "lease", _ => true)
           let words = entry.Split(' ')
           where long.Parse(words[2], CultureInfo.InvariantCulture) > Now
           select words[1],
    ];

    private IEnumerable<string> FindDigests(HandlerList list, long startedAfter = 0)
    {
        HashSet<string> running = FindRunning(list);
        return Find(list, "declares", id => running.Contains(id) && StartOf(id) > startedAfter)
            .SelectMany(entry => entry.Split(' ').Skip(2));
    }
}
