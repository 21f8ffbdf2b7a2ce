using System.Globalization;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>The row of a process or a lease, as read by a heartbeat.</summary>
internal sealed record HeartbeatRow(string Name, long Token, DateTime? Time)
{
    internal const string Prefix = FenceName.Process;

    /// <summary>The process that writes the row, and the length of its lease; null for the row of a lease.</summary>
    internal (long Id, long Milliseconds)? Owner => Name.Split('/') is [_, var id, var lease, ..]
        && long.TryParse(id, CultureInfo.InvariantCulture, out long process)
        && long.TryParse(lease, CultureInfo.InvariantCulture, out long milliseconds)
            ? (process, milliseconds)
            : null;

    /// <summary>The lease to which the token of a process belongs.</summary>
    internal string Work => Name.Split('/') is [_, _, _, var work] ? work : FenceName.Outbox;

    internal static IReadOnlyList<HeartbeatRow> ReadAll(HeartbeatBatch batch, bool withProcesses) => batch.Read(
        new RepeatedQuery(withProcesses ? "leases and processes" : "leases", context => Find(context, withProcesses)),
        static row => new HeartbeatRow(row.GetString(0), row.GetInt64(1), row.IsDBNull(2) ? null : row.GetDateTime(2)));

    // Without the process rows, the query uses the index, and scans no row that a handler has locked.
    private static IQueryable Find(DbContext context, bool withProcesses)
    {
        IQueryable<FenceRow> rows = context.Set<FenceRow>();
        rows = withProcesses
            ? rows.Where(row =>
                row.Resource == FenceName.Outbox || row.Resource == FenceName.Jobs || row.Resource.StartsWith(Prefix))
            : rows.Where(row => row.Resource == FenceName.Outbox || row.Resource == FenceName.Jobs);
        return rows.Select(row => new { row.Resource, row.Token, row.HeldUntil });
    }
}
