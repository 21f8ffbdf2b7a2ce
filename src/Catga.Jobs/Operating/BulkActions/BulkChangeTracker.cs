using System.Runtime.CompilerServices;
using Catga.Background;
using Catga.Tenancy;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Operating;

/// <summary>Runs bulk changes beside the requests that ask for their progress.</summary>
/// <remarks>A new leader does not know the ID of a change, so it starts the change for the remaining runs.</remarks>
internal sealed class BulkChangeTracker(
    BulkRunChanger runs, BatchItemHandler items, TimeProvider clock, IHostApplicationLifetime? lifetime = null)
    : IRequestHandler<ContinueBulkChange, BulkChangeProgress>
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<Guid, (Task<CatgaError?> Work, StrongBox<int> Changed)> _changes = [];
    private readonly Lock _lock = new();

    public async ValueTask<CatgaResult<BulkChangeProgress>> HandleAsync(
        ContinueBulkChange request, CancellationToken cancellationToken)
    {
        (Task<CatgaError?> work, StrongBox<int> changed) = FindOrStart(request);
        await ((Task)work).WaitAsync(ReportInterval, clock.Real(), cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (!work.IsCompleted)
            return new BulkChangeProgress(changed.Value, IsFinished: false);

        lock (_lock)
            _changes.Remove(request.Id);
        return await work.ConfigureAwait(false) is { } error
            ? error
            : new BulkChangeProgress(changed.Value, IsFinished: true);
    }

    private (Task<CatgaError?> Work, StrongBox<int> Changed) FindOrStart(ContinueBulkChange request)
    {
        lock (_lock)
        {
            if (_changes.TryGetValue(request.Id, out var started))
                return started;

            StrongBox<int> changed = new(request.Changed);
            using (ExecutionContext.SuppressFlow())
                return _changes[request.Id] = (Task.Run(() => ChangeAsync(request, changed)), changed);
        }
    }

    private async Task<CatgaError?> ChangeAsync(ContinueBulkChange request, StrongBox<int> changed)
    {
        CancellationToken stopping = lifetime?.ApplicationStopping ?? CancellationToken.None;
        ChangeRuns change = new(TenantRunHandler.Restrict(request.Search, request.Tenant), request.Action);
        if (change.Search.BatchId is not null)
            return await items.ChangeAsync(change, changed, stopping).ConfigureAwait(false);

        await runs.ChangeAsync(change, changed, stopping).ConfigureAwait(false);
        return null;
    }
}

/// <summary>Starts a bulk change unless it is in progress, and waits briefly for its end.</summary>
/// <param name="Id">Identifies the change.</param>
/// <param name="Search">The runs to change.</param>
/// <param name="Action">The change.</param>
/// <param name="Tenant">The tenant of the runs; null for all.</param>
/// <param name="Changed">The count in the last response, from which a new leader continues.</param>
[MessageName("catga.jobs.continue_bulk_change")]
internal sealed record ContinueBulkChange(Guid Id, RunSearch Search, RunAction Action, Tenant? Tenant, int Changed)
    : IRequest<BulkChangeProgress>;

internal sealed record BulkChangeProgress(int Changed, bool IsFinished);
