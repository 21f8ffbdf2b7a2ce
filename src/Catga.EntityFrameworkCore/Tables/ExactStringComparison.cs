using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Compares strings ordinally, although many databases ignore case, accents or trailing spaces.</summary>
internal static class ExactStringComparison
{
    /// <summary>
    /// Finds the rows whose column has exactly this value. The first comparison uses the index of the column. The
    /// second one is exact: the dot prevents the database from ignoring blanks at the end.
    /// </summary>
    internal static IQueryable<TRow> WhereExactly<TRow>(
        this IQueryable<TRow> rows, DbContext context, string column, string value)
    {
        IQueryable<TRow> similar = rows.Where(row => EF.Property<string>(row!, column) == value);
        return context.Dialect().CompareExactly<TRow>(column, value + ".") is { } isSame
            ? similar.Where(isSame)
            : similar;
    }
}
