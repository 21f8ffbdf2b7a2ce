using System.Data.Common;
using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>SQLite.</summary>
internal sealed class SqliteDialect : Dialect
{
    internal override bool HasOneWriter => true;

    internal override bool ReleasesSavepoints => true;

    // There are no row locks. A transaction that writes blocks the change of any row.
    internal override string ChangeWithoutWaiting(RowsChange change) =>
        $"{change.Head} WHERE {change.HasKey} AND {change.Condition}";

    internal override Expression<Func<TRow, bool>>? CompareExactly<TRow>(string column, string valueWithDot) =>
        row => EF.Property<string>(row!, column) + "." == EF.Functions.Collate(valueWithDot, "BINARY");

    // Only the driver's own type has the codes, but SQLite never translates its messages.
    protected override DatabaseError Interpret(DbException error)
    {
        bool Says(string text) => error.Message.Contains(text, StringComparison.Ordinal);

        return Says("UNIQUE constraint failed") ? DatabaseError.Duplicate
            : Says("no such table") ? DatabaseError.MissingTable
            : Says("is locked") ? DatabaseError.Transient
            : DatabaseError.Other;
    }
}
