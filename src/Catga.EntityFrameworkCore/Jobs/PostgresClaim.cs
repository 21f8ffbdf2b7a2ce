using System.Data.Common;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>
/// Takes runs in one statement, so that workers neither wait for each other nor hold locks in a pause.
/// </summary>
internal static class PostgresClaim
{
    internal static async Task<IReadOnlyList<JobRun>> RunAsync(
        DbContext context, RunLine line, string worker, string node, CancellationToken cancellationToken)
    {
        IEntityType table = context.Model.FindEntityType(typeof(WorkRow))!;
        string statement = table.GetOrAddRuntimeAnnotationValue(
            "Catga:Claim", static state => Write(state.context, state.table), (context, table));
        using DbCommand parameters = context.Database.GetDbConnection().CreateCommand();
        DbParameter now = table.FindProperty(nameof(WorkRow.StartAt))!.GetRelationalTypeMapping()
            .CreateParameter(parameters, "now", line.Until!.Value.UtcDateTime);
        List<WorkRow> rows = await context.Set<WorkRow>()
            .FromSqlRaw(statement, line.Queue, now, line.Except.ToArray(), line.Max, worker, node)
            .IgnoreQueryFilters().AsNoTracking().ToListAsync(cancellationToken).ConfigureAwait(false);
        return [.. rows.OrderBy(row => row.StartAt).Select(row => row.ToRun())];
    }

    // With IN instead of an array, the server can run the inner query several times, and take more than the limit.
    private static string Write(DbContext context, IEntityType table)
    {
        ISqlGenerationHelper sql = context.GetService<ISqlGenerationHelper>();
        string work = sql.DelimitIdentifier(table.GetTableName()!, table.GetSchema());
        string Column(string property) => sql.DelimitIdentifier(table.FindProperty(property)!.GetColumnName());
        (string id, string stage, string startAt) =
            (Column(nameof(WorkRow.Id)), Column(nameof(WorkRow.Stage)), Column(nameof(WorkRow.StartAt)));
        (string starts, string version) = (Column(nameof(WorkRow.Starts)), Column(nameof(WorkRow.Version)));
        return $$"""
            UPDATE {{work}}
            SET {{stage}} = {{(int)RunStage.Running}}, {{Column(nameof(WorkRow.State))}} = {{(int)JobRunState.Running}},
                {{Column(nameof(WorkRow.Retried))}} = 0, {{starts}} = {{starts}} + 1, {{version}} = {{version}} + 1,
                {{Column(nameof(WorkRow.Worker))}} = {4}, {{Column(nameof(WorkRow.Node))}} = {5},
                {{Column(nameof(WorkRow.BeganAt))}} = {1}
            WHERE {{id}} = ANY (ARRAY(
                SELECT {{id}} FROM {{work}}
                WHERE {{stage}} = {{(int)RunStage.Ready}} AND {{Column(nameof(WorkRow.Queue))}} = {0}
                    AND {{startAt}} <= {1} AND {{Column(nameof(WorkRow.Message))}} <> ALL ({2})
                ORDER BY {{startAt}} LIMIT {3} FOR UPDATE SKIP LOCKED))
            RETURNING *
            """;
    }
}
