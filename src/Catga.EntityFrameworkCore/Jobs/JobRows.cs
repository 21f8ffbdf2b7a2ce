using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Writes changes of jobs and runs through a context, which compares their versions.</summary>
internal static class JobRows
{
    internal static async Task SaveAsync(DbContext context, JobChanges changes, CancellationToken cancellationToken)
    {
        // In a transaction of a handler, the handler can continue after an error.
        using SavepointScope savepoints = new(context, isEnabled: true);
        List<EntityEntry> entries =
        [
            .. changes.Jobs.Select(job => Track(context, JobRow.Create(job), job.Version, isRemoved: false)),
            .. changes.Runs.Select(run => Track(context, RowOf(run), run.Version, isRemoved: false)),
            .. changes.RemovedJobs.Select(job => Track(context, JobRow.Create(job), job.Version, isRemoved: true)),
            .. changes.RemovedRuns.Select(run => Track(context, RowOf(run), run.Version, isRemoved: true)),
        ];
        if ((changes.Mark ?? changes.RemovedMark) is { } mark)
            entries.Add(Track(context, WorkMarkRow.Create(mark), mark.Version, isRemoved: changes.Mark is null));
        try
        {
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            foreach (EntityEntry entry in entries)
                entry.State = EntityState.Detached;
        }
    }

    internal static TableRow RowOf(JobRun run) => run.Queue is null ? JobRunRow.Create(run) : WorkRow.Create(run);

    private static EntityEntry Track(DbContext context, object row, long storedVersion, bool isRemoved)
    {
        EntityEntry entry = context.Entry(row);
        entry.State = isRemoved ? EntityState.Deleted : storedVersion == 0 ? EntityState.Added : EntityState.Modified;
        if (entry.State != EntityState.Added)
            entry.Property(nameof(JobRow.Version)).OriginalValue = storedVersion;
        return entry;
    }
}
