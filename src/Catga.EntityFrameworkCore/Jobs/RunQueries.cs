using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Searches and counts the runs of the queues.</summary>
[SuppressMessage("Globalization", "CA1304", Justification = InDatabase)]
[SuppressMessage("Globalization", "CA1308", Justification = InDatabase)]
[SuppressMessage("Globalization", "CA1311", Justification = InDatabase)]
[SuppressMessage("Globalization", "MA0011", Justification = InDatabase)]
[SuppressMessage("Performance", "CA1862", Justification = InDatabase)]
internal static class RunQueries
{
    private const string InDatabase = "The database changes the case, and knows only these methods.";

    /// <summary>Searches either the retried runs or the others. The index orders each kind separately.</summary>
    internal static IQueryable<WorkRow> Search(IQueryable<WorkRow> runs, RunSearch search, int retried)
    {
        int state = (int)search.State!.Value;
        runs = runs.Where(run => run.State == state && run.Retried == retried);
        if (search.Queue is { } queue)
            runs = runs.Where(run => run.Queue == queue);
        if (search.Name is { } name)
        {
            string job = search.OwnersJob ?? name;
            runs = runs.Where(run => run.Message == name || run.Job == name || run.Job == job);
        }

        // Header names ignore case, and so do some collations. The caller compares the tenant exactly.
        if (search.Owner is { } tenant)
        {
            string header = JsonSerializer.Serialize(
                new() { [tenant.Header] = tenant.Id }, TableJson.Default.DictionaryStringString)[1..^1]
                .ToLowerInvariant();
            runs = runs.Where(run => run.Headers!.ToLower().Contains(header));
        }

        if (search.Until is { UtcDateTime: var until })
            runs = runs.Where(run => run.StartAt <= until);
        if (search.Text?.ToLowerInvariant() is { } text)
        {
            string[] forms = search.Escape();
            string escaped = forms[0];
            string small = forms[1];
            string capitals = forms[2];
            string title = forms[3];
            runs = runs.Where(run => run.Content.ToLower().Contains(escaped)
                || (run.Message + " " + run.Job + " " + run.Error).ToLower().Contains(text)
                || (text != escaped && (run.Content.ToLower().Contains(text) || run.Content.ToLower().Contains(small)
                    || run.Content.ToLower().Contains(capitals) || run.Content.ToLower().Contains(title))));
        }

        if (search.OmitsContent)
        {
            runs = runs.Select(run => new WorkRow
            {
                Id = run.Id,
                Queue = run.Queue,
                Stage = run.Stage,
                State = run.State,
                DueAt = run.DueAt,
                Job = run.Job,
                Message = run.Message,
                Content = "",
                StartAt = run.StartAt,
                Version = run.Version,
                Headers = search.Owner == null ? null : run.Headers,
            });
        }

        return search.IsNewestFirst ? runs.OrderByDescending(run => run.StartAt) : runs.OrderBy(run => run.StartAt);
    }

    internal static Task<IReadOnlyList<RunClaim>> ReadClaimsAsync(
        DbContext context, CancellationToken cancellationToken) =>
        context.ReadQuietlyAsync(Claims, ReadClaim, cancellationToken);

    // A locked run must not be skipped, because its worker would consider it lost.
    internal static RepeatedQuery Claims { get; } = new("claims", static context => TableStatements
        .Query<WorkRow>(context, context.Dialect().SeekOnly)
        .Where(run => run.Stage == (int)RunStage.Running)
        .Select(run => new { run.Id, run.Worker, run.Version, run.Queue }));

    // An application can store its ids as texts or bytes, so accept each form.
    internal static RunClaim ReadClaim(DbDataReader row) => new(
        row.GetValue(0) switch
        {
            string text => Guid.Parse(text),
            byte[] bytes => new Guid(bytes),
            var id => (Guid)id,
        },
        row.GetString(1),
        row.GetInt64(2),
        row.GetString(3));

    /// <summary>Counts the runs of all queues, in one statement that an index covers.</summary>
    internal static Task<IReadOnlyList<RunCount>> CountAsync(
        DbContext context, DateTime now, CancellationToken cancellationToken) => context.ReadQuietlyAsync(
            each => each.Set<WorkRow>()
                .Where(run => run.State == (int)JobRunState.Waiting || run.State == (int)JobRunState.Running
                    || run.State == (int)JobRunState.Failed)
                .GroupBy(run => new { run.Queue, run.State, run.Retried, run.Stage, Due = run.StartAt <= now ? 1 : 0 })
                .Select(group => new
                {
                    group.Key.Queue,
                    group.Key.State,
                    group.Key.Retried,
                    group.Key.Stage,
                    group.Key.Due,
                    Count = group.LongCount(),
                }),
            static row => new RunCount(
                row.GetString(0),
                (JobRunState)row.GetInt32(1),
                IsRetried: row.GetInt32(2) == 1,
                IsBlocked: row.GetInt32(3) == (int)RunStage.Blocked,
                IsDue: row.GetInt32(4) == 1,
                row.GetInt64(5)),
            cancellationToken);
}
