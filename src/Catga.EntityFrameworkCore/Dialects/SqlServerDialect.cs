using System.Data.Common;
using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>SQL Server.</summary>
internal sealed class SqlServerDialect : Dialect
{
    internal override int? UsualPoolSize => 100;

    // Entity Framework adds several rows with one MERGE statement, which numbers them in any order.
    internal override bool NumbersRowsInOrder => false;

    // A server can have the option NOCOUNT for all sessions, and then each count is -1.
    internal override string ShowRowCounts => "SELECT @@OPTIONS & 512; SET NOCOUNT OFF";

    internal override Expression<Func<TRow, bool>>? CompareExactly<TRow>(string column, string valueWithDot) =>
        row => EF.Property<string>(row!, column) + "." == EF.Functions.Collate(valueWithDot, "Latin1_General_BIN2");

    protected override DatabaseError Interpret(DbException error) => error.Data["HelpLink.EvtID"] switch
    {
        "2601" or "2627" => DatabaseError.Duplicate,
        "1205" => DatabaseError.Deadlock,
        "3902" or "3903" or "3930" => DatabaseError.TransactionEnded,
        "-2" or "1222" or "3960" => DatabaseError.Transient,
        "208" => DatabaseError.MissingTable,
        string => DatabaseError.Other,
        _ => base.Interpret(error),
    };
}
