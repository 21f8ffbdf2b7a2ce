using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Compares texts as programs do, although many databases ignore case, accents or trailing blanks.</summary>
internal static class ExactText
{
    /// <summary>Finds the rows whose column has exactly this value.</summary>
    /// <param name="rows">The rows.</param>
    /// <param name="context">The context of the rows.</param>
    /// <param name="column">The name of the column.</param>
    /// <param name="value">The value.</param>
    /// <returns>
    /// The rows. The first comparison uses the index of the column. The second one is exact: the dot prevents the
    /// database from ignoring blanks at the end.
    /// </returns>
    internal static IQueryable<TRow> WhereExactly<TRow>(
        this IQueryable<TRow> rows, DbContext context, string column, string value)
    {
        IQueryable<TRow> similar = rows.Where(row => EF.Property<string>(row!, column) == value);
        string complete = value + ".";

        // Entity Framework accepts the name of a collation only as a constant.
        return context.Database.ProviderName switch
        {
            DatabaseProviders.Sqlite => similar.Where(row =>
                EF.Property<string>(row!, column) + "." == EF.Functions.Collate(complete, "BINARY")),
            DatabaseProviders.Postgres => similar.Where(row =>
                EF.Property<string>(row!, column) + "." == EF.Functions.Collate(complete, "C")),
            DatabaseProviders.SqlServer => similar.Where(row =>
                EF.Property<string>(row!, column) + "." == EF.Functions.Collate(complete, "Latin1_General_BIN2")),
            { } name when name.EndsWith("EntityFrameworkCore.MySql", StringComparison.Ordinal) => similar.Where(row =>
                EF.Property<string>(row!, column) + "." == EF.Functions.Collate(complete, "utf8mb4_bin")),
            _ => similar,
        };
    }
}
