using System.Data.Common;
using System.Diagnostics;
using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>The connection of the heartbeat. If it is silent, another one replaces it well within a lease.</summary>
/// <remarks>Its time limits are real ones, because the clock of a test can stand or jump.</remarks>
internal sealed class BeatConnection(ApplicationDatabase database)
{
    private const int QuickAttempts = 2;

    private static readonly TimeSpan ShortestLimit = TimeSpan.FromSeconds(1);

    private volatile Session? _session;
    private TimeSpan? _lastDuration;
    private volatile int _unanswered;

    internal bool IsOpen => _session is { IsOpen: true };

    /// <summary>Takes note that the connection works. If the rest of this beat is late, it waits for a lock.</summary>
    internal void NoteAnswer() => _unanswered = 0;

    /// <summary>Runs a beat, which opens the connection if it is closed. The caller makes one call at a time.</summary>
    /// <param name="beat">The beat.</param>
    /// <param name="lease">How long the process may be silent; null if the beat can wait for ever.</param>
    /// <param name="cancellationToken">Cancelled when the process stops.</param>
    internal async Task RunAsync(
        Func<DbContext, CancellationToken, Task> beat, TimeSpan? lease, CancellationToken cancellationToken)
    {
        Session session = _session ??= new(database.Open(out DbContext context), context);
        bool clearsPool = _unanswered == QuickAttempts;
        long start = Stopwatch.GetTimestamp();
        CancellationTokenSource abandoned = new();
        CancellationToken token = abandoned.Token;

        // SQLite blocks the thread while another transaction writes, and that can be the thread of a timer.
        Task running = Task.Run(
            () =>
            {
                if (clearsPool)
                    ClearPool(session.Context);
                return beat(session.Context, token);
            },
            CancellationToken.None);
        try
        {
            await running.WaitAsync(FindLimit(lease), TimeProvider.System, cancellationToken).ConfigureAwait(false);
            _lastDuration = Stopwatch.GetElapsedTime(start);
            session.IsOpen = true;
            abandoned.Dispose();
        }
        catch (Exception failure)
        {
            _session = null;
            _unanswered += failure is TimeoutException || clearsPool ? 1 : 0;
            _ = AbandonAsync(session, running, abandoned);
            using TimeLimit limit = new(ShortestLimit, TimeProvider.System, cancellationToken);
            await database.NoteFailureAsync(failure, limit.Token).ConfigureAwait(false);
            throw;
        }
    }

    internal Task CloseAsync() => Interlocked.Exchange(ref _session, null)?.CloseAsync() ?? Task.CompletedTask;

    // A database that is only slow gets more time.
    private TimeSpan FindLimit(TimeSpan? lease) => (lease, _lastDuration) switch
    {
        ({ } longest, { } last) when _unanswered < QuickAttempts => TimeSpan.FromTicks(long.Max(
            long.Clamp(last.Ticks * 3, longest.Ticks / ProcessHeartbeat.BeatsPerLease, longest.Ticks / 2),
            ShortestLimit.Ticks)),
        _ => lease ?? Timeout.InfiniteTimeSpan,
    };

    // A driver needs seconds to cancel a statement on a silent connection, and the next beat cannot wait for that.
    private static async Task AbandonAsync(Session session, Task running, CancellationTokenSource abandoned)
    {
        using (abandoned)
            await Task.WhenAll(abandoned.CancelAsync(), running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await session.CloseAsync().ConfigureAwait(false);
    }

    // If two connections were silent, the idle ones probably are too. Those in use are not disturbed. The drivers agree
    // on the name of the method, but share no interface, and a data source of Npgsql has a pool of its own.
    private static void ClearPool(DbContext context)
    {
        IRelationalConnection owner = context.GetService<IRelationalConnection>();
        Type driver = owner.DbConnection.GetType();
        driver.GetMethod("ClearPool", [driver])?.Invoke(obj: null, [owner.DbConnection]);
        if (owner.GetType().GetProperty("DataSource")?.GetValue(owner) is DbDataSource source)
            source.GetType().GetMethod("Clear", [])?.Invoke(source, []);
    }

    private sealed record Session(AsyncServiceScope Scope, DbContext Context)
    {
        internal bool IsOpen { get; set; }

        internal async Task CloseAsync() => await DisposeAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The context can outlive its scope.
        private async Task DisposeAsync()
        {
            await using (Scope.ConfigureAwait(false))
                await Context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }
}
