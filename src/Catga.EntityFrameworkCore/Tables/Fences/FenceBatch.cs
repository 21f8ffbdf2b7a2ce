using System.Data.Common;
using System.Globalization;
using Catga.EntityFrameworkCore.Dialects;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Stores or removes the tokens of many resources with a few statements.</summary>
/// <remarks>
/// Each statement commits by itself, so a frozen node keeps no lock. An update or deletion does not wait for a locked
/// row, and insertions are sorted, so batches do not deadlock. The names must differ in more than case.
/// </remarks>
internal sealed class FenceBatch(DbContext context)
{
    private const string Resource = nameof(FenceRow.Resource);
    private const string Token = nameof(FenceRow.Token);

    // When keys move, one node removes the rows that another one changes, so a skipped row is often free at once.
    private const int MaxPasses = 3;

    private readonly TableStatements _table = new(context, typeof(FenceRow));
    private readonly Dialect _dialect = context.Dialect();

    // An application that adds columns to all tables fills them when it sees the rows in its change tracker.
    private bool IsSupported =>
        _dialect.ChangeWithoutWaiting(new("", "", "", "", Assignment: null)) is not null
        && !context.Model.FindEntityType(typeof(FenceRow))!.GetProperties().Any(column => column.IsShadowProperty());

    /// <summary>Stores tokens, unless a resource has a newer one or its row is locked.</summary>
    /// <returns>Whether each token is stored.</returns>
    internal Task<bool[]> RaiseAsync(FenceRow[] rows, CancellationToken cancellationToken) =>
        RunAsync(rows, RaiseAsync, cancellationToken);

    /// <summary>Removes the rows that still have these tokens, unless they are locked.</summary>
    /// <returns>Whether each token is gone.</returns>
    internal Task<bool[]> RemoveAsync(FenceRow[] rows, CancellationToken cancellationToken) =>
        RunAsync(rows, RemoveAsync, cancellationToken);

    // There is no execution strategy, because its retries would keep all rows waiting for one that fails.
    private async Task<bool[]> RunAsync(
        FenceRow[] rows,
        Func<FenceRow[], HashSet<FenceRow>, CancellationToken, Task> change,
        CancellationToken cancellationToken)
    {
        if (!IsSupported)
            return new bool[rows.Length];

        HashSet<FenceRow> done = [];
        FenceRow[] sorted =
        [
            .. rows.DistinctBy(row => row.Resource, StringComparer.Ordinal)
                .OrderBy(row => row.Resource, StringComparer.Ordinal),
        ];
        await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await change(sorted, done, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }

        return Array.ConvertAll(rows, done.Contains);
    }

    // A row count cannot tell which rows were skipped, so the next pass reads the result of an update.
    private async Task RaiseAsync(FenceRow[] rows, HashSet<FenceRow> done, CancellationToken cancellationToken)
    {
        for (int pass = 0; rows.Length > 0; pass++)
        {
            Dictionary<string, long> stored = await ReadAsync(rows, cancellationToken).ConfigureAwait(false);
            if (Array.FindAll(rows, row => !stored.ContainsKey(row.Resource)) is [_, ..] missing)
            {
                await InsertAsync(missing, cancellationToken).ConfigureAwait(false);
                Array.ForEach(missing, row => stored[row.Resource] = row.Token);
            }

            done.UnionWith(rows.Where(row => stored[row.Resource] == row.Token));
            rows = pass < MaxPasses ? Array.FindAll(rows, row => stored[row.Resource] < row.Token) : [];
            if (rows.Length > 0)
                await ChangeAsync(rows, isRemoved: false, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task RemoveAsync(FenceRow[] rows, HashSet<FenceRow> done, CancellationToken cancellationToken)
    {
        for (int pass = 0; rows.Length > 0 && pass < MaxPasses; pass++)
        {
            await ChangeAsync(rows, isRemoved: true, cancellationToken).ConfigureAwait(false);
            Dictionary<string, long> stored = await ReadAsync(rows, cancellationToken).ConfigureAwait(false);
            done.UnionWith(rows.Where(row => !stored.TryGetValue(row.Resource, out long token) || token != row.Token));
            rows = Array.FindAll(rows, row => !done.Contains(row));
        }
    }

    private async Task<Dictionary<string, long>> ReadAsync(FenceRow[] rows, CancellationToken cancellationToken)
    {
        using DbCommand select = _table.Select(Resource, Token);
        select.CommandText +=
            $" {_dialect.SeekOnly} WHERE {IsIn(rows.Select(row => _table.Add(select, (Resource, row.Resource))))}";
        IReadOnlyList<KeyValuePair<string, long>> found = await select.ReadAsync(
            static row => KeyValuePair.Create(
                row.GetString(0), Convert.ToInt64(row.GetValue(1), CultureInfo.InvariantCulture)),
            cancellationToken).ConfigureAwait(false);
        return new(found, StringComparer.Ordinal);
    }

    private async Task InsertAsync(FenceRow[] rows, CancellationToken cancellationToken)
    {
        using DbCommand insert = _table.Insert((Resource, rows[0].Resource), (Token, rows[0].Token));
        insert.CommandText += string.Concat(rows.Skip(1).Select(
            row => $", ({_table.Add(insert, (Resource, row.Resource))}, {_table.Add(insert, (Token, row.Token))})"));
        await insert.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task ChangeAsync(FenceRow[] rows, bool isRemoved, CancellationToken cancellationToken)
    {
        using DbCommand change = _table.Create("");
        string[] names = Array.ConvertAll(rows, row => _table.Add(change, (Resource, row.Resource)));

        // Locks that were granted together have the same token.
        IEnumerable<string> cases = rows.Index().GroupBy(each => each.Item.Token, each => names[each.Index])
            .Select(same => $"WHEN {IsIn(same)} THEN {_table.Add(change, (Token, same.Key))}");
        string column = _table.NameOf(Token);
        string own = $"CASE {string.Join(' ', cases)} END";
        change.CommandText = _dialect.ChangeWithoutWaiting(new(
            _table.Table,
            _table.NameOf(Resource),
            IsIn(names),
            Condition: $"{column} {(isRemoved ? '=' : '<')} {own}",
            Assignment: isRemoved ? null : $"{column} = {own}"));
        await change.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
    }

    private string IsIn(IEnumerable<string> names) => $"{_table.NameOf(Resource)} IN ({string.Join(", ", names)})";
}
