using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Writes changes of jobs and runs through a context, which compares their versions.</summary>
internal static class JobRows
{
    internal static async Task SaveAsync(DbContext context, JobChanges changes, CancellationToken cancellationToken)
    {
        // In a transaction of a handler, the handler can continue after an error.
        using SavepointScope savepoints = new(context, isEnabled: true);
        List<RowChange> rows =
        [
            .. changes.Jobs.Select(job => new RowChange(JobRow.Create(job), job.Version)),
            .. changes.Runs.Select(run => new RowChange(RowOf(run), run.Version)),
            .. changes.RemovedJobs.Select(job => new RowChange(JobRow.Create(job), job.Version, IsRemoved: true)),
            .. changes.RemovedRuns.Select(run => new RowChange(RowOf(run), run.Version, IsRemoved: true)),
        ];
        if ((changes.Mark ?? changes.RemovedMark) is { } mark)
            rows.Add(new(WorkMarkRow.Create(mark), mark.Version, IsRemoved: changes.Mark is null));
        await context.SaveRowsAsync([.. rows], cancellationToken).ConfigureAwait(false);
    }

    internal static TableRow RowOf(JobRun run) => run.Queue is null ? JobRunRow.Create(run) : WorkRow.Create(run);
}
