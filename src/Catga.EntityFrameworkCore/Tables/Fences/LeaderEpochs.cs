using System.Runtime.CompilerServices;
using Catga.Cluster;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Stores a new epoch in the leader's row for each term of this node, whichever engine elects it.</summary>
/// <remarks>
/// The numbers belong to the database, because an engine can restart its terms. A node reads the row, confirms its
/// leadership, and then replaces the value that it has read. So a former leader never overwrites a newer epoch.
/// </remarks>
internal sealed class LeaderEpochs(ApplicationDatabase database, IServiceProvider services) : BackgroundService
{
    private static readonly TimeSpan MaxCommitIdleTime = TimeSpan.FromSeconds(5);

    private readonly ConditionalWeakTable<LeadershipTerm, Task<long?>> _epochs = [];
    private readonly TermHistory _history = new();
    private readonly Lock _lock = new();

    // Creating the engine opens a context, whose interceptor needs this class, so resolve it lazily.
    private readonly Lazy<IDatabaseElection?> _election =
        new(services.GetService<IDatabaseElection>, LazyThreadSafetyMode.PublicationOnly);

    /// <inheritdoc cref="IDatabaseElection.MaxIdleTime"/>
    internal TimeSpan MaxIdleTime => _election.Value?.MaxIdleTime ?? MaxCommitIdleTime;

    internal TermHistory History => _election.Value?.TermHistory ?? _history;

    /// <summary>Returns the epoch of a term; null while it is not stored.</summary>
    internal long? Find(LeadershipTerm term) =>
        _election.Value is not null ? term.Term
        : _epochs.TryGetValue(term, out Task<long?>? storing) && storing.IsCompletedSuccessfully
            ? storing.GetAwaiter().GetResult()
            : null;

    /// <summary>Stores the epoch of a term once. Its work must wait for that before it reads.</summary>
    /// <returns>The epoch; null if the term has ended before it had one.</returns>
    internal Task<long?> StoreAsync(LeadershipTerm term)
    {
        lock (_lock)
        {
            if (_epochs.TryGetValue(term, out Task<long?>? storing) && !storing.IsFaulted && !storing.IsCanceled)
                return storing;

            using (ExecutionContext.SuppressFlow())
                storing = Task.Run(() => database.RunAsync((context, _) => RaiseAsync(context, term), default));
            _epochs.AddOrUpdate(term, storing);
            return storing;
        }
    }

    /// <summary>Ends a term whose epoch was deleted or replaced. A node that still leads stores a new one.</summary>
    internal void OnCommitRejected(LeadershipTerm term)
    {
        if (_election.Value is { } election)
            election.OnCommitRejected(term.Term);
        else
            term.Restart?.Invoke(term);
    }

    // The former leader is locked out at once, even if this one has no work for the database yet.
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (services.GetService<IClusterCoordinator>() is not { } cluster || _election.Value is not null)
            return;

        while (!stoppingToken.IsCancellationRequested)
        {
            LeadershipTerm term = await cluster.WaitForLeadershipAsync(stoppingToken).ConfigureAwait(false);

            // After a failure, the first work that opens a connection tries again.
            await ((Task)StoreAsync(term).WaitAsync(stoppingToken))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(term.Lost, stoppingToken);
            await LeaderDatabaseProbe.RunAsync(cluster, term, database.Outages, ended.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<long?> RaiseAsync(DbContext context, LeadershipTerm term)
    {
        while (true)
        {
            long? seen = await FenceTable.FindAsync(context, FenceName.Leader, default).ConfigureAwait(false);
            if (!await term.ProveAsync().ConfigureAwait(false))
                return null;

            // An epoch based on the time is unique, also after the database has lost its latest changes.
            TimeSpan now = TimeProvider.System.GetUtcNow() - DateTimeOffset.UnixEpoch;
            long epoch = long.Max(now.Ticks / TimeSpan.TicksPerMicrosecond, (seen ?? 0) + 1);
            _history.Add(epoch, seen);
            if (await FenceTable.TryReplaceAsync(context, FenceName.Leader, seen, epoch).ConfigureAwait(false))
                return epoch;
            _history.Remove(epoch);
        }
    }
}
