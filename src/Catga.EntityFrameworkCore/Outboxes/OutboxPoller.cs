using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Waits until messages can be published. While nothing happens, it rarely reads the database.</summary>
internal sealed class OutboxPoller(
    ApplicationDatabase database, IOptions<EntityFrameworkOptions> options, TimeProvider clock)
{
    private const int Fenced = 0;
    private const int Ready = 1;
    private const int DueSoon = 2;

    /// <summary>How many polling intervals pass between two queries while no other process stores messages.</summary>
    private const int IdleIntervals = 10;

    /// <summary>How long the short interval applies after another process has stored a message.</summary>
    private static readonly TimeSpan Activity = TimeSpan.FromMinutes(1);

    private readonly TaskCompletionSource _relayStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private DateTime _othersAreActiveUntil;

    /// <summary>Fires when there can be messages that the relay of this process must read.</summary>
    internal ChangeSignal Changed { get; } = new();

    /// <summary>Fires when this process has stored messages while no relay runs here.</summary>
    internal ChangeSignal StoredForOthers { get; } = new();

    /// <summary>Completes when this process starts publishing messages, or starts waiting to take over.</summary>
    internal Task RelayStarted => _relayStarted.Task;

    /// <summary>Whether messages have waited, and no process has published them.</summary>
    internal bool HasNoRelay { get; set; }

    private DateTime Now => clock.GetUtcNow().UtcDateTime;

    private TimeSpan Interval => options.Value.PollingInterval * (Now < _othersAreActiveUntil ? 1 : IdleIntervals);

    internal void StartRelay() => _relayStarted.TrySetResult();

    /// <summary>Uses the short interval for a while, because other processes probably store messages.</summary>
    internal void ExpectOthers() => _othersAreActiveUntil = Now + Activity;

    /// <summary>Waits for a message that can be published.</summary>
    /// <returns>A newer fencing token, which ends the wait; null when there is a message.</returns>
    internal async Task<FencingToken?> WaitAsync(FencingToken token, CancellationToken cancellationToken)
    {
        bool isExpected = true;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Task change = Changed.Next;
            DateTime until = Now + Interval;
            int? found = await database.RunAsync(
                (context, cancelled) => context.FindLowestAsync(each => Find(each, token, until), cancelled),
                cancellationToken).ConfigureAwait(false);
            if (found == Fenced)
                return await database.RunAsync(FindTokenAsync, cancellationToken).ConfigureAwait(false);
            if (found == Ready && !isExpected)
                ExpectOthers();
            if (found == Ready)
                return null;
            if (found == DueSoon)
                until = await database.RunAsync(FindDueAsync, cancellationToken).ConfigureAwait(false);

            // Timers count whole milliseconds. Rounding up prevents a wake-up just before the message is due.
            double delay = Math.Ceiling((until - Now).TotalMilliseconds);
            if (delay <= 0 && found == DueSoon)
                return null;
            await change.WaitAsync(TimeSpan.FromMilliseconds(double.Max(delay, 0)), clock, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            isExpected = change.IsCompleted;
        }
    }

    private static IQueryable<int> Find(DbContext context, FencingToken token, DateTime dueUntil) =>
        context.Set<FenceRow>()
            .Where(fence => fence.Resource == FenceName.Outbox && fence.Token > token.Value)
            .Select(_ => Fenced)
            .Concat(context.Set<OutboxRow>()
                .Where(row => row.State == OutboxState.Ready)
                .OrderBy(row => row.Position)
                .Take(1)
                .Select(_ => Ready))
            .Concat(context.Set<OutboxRow>()
                .Where(row => row.State == OutboxState.Waiting && row.DueAt <= dueUntil)
                .OrderBy(row => row.DueAt)
                .Take(1)
                .Select(_ => DueSoon));

    private static async Task<FencingToken?> FindTokenAsync(DbContext context, CancellationToken cancellationToken)
    {
        long? newest = await FenceTable.FindAsync(context, FenceName.Outbox, cancellationToken).ConfigureAwait(false);
        return newest is null ? null : new FencingToken(newest.Value);
    }

    /// <summary>Finds when the next message is due. If none is left, the result counts as due now.</summary>
    private static Task<DateTime> FindDueAsync(DbContext context, CancellationToken cancellationToken) =>
        context.Set<OutboxRow>()
            .Where(row => row.State == OutboxState.Waiting)
            .OrderBy(row => row.DueAt)
            .Select(row => row.DueAt)
            .FirstOrDefaultAsync(cancellationToken);
}
