namespace Catga.EntityFrameworkCore.Dialects;

/// <summary>The SQL fragments of an update or a deletion of rows whose primary keys are known.</summary>
/// <param name="Table">The table.</param>
/// <param name="Key">The column of the primary key.</param>
/// <param name="HasKey">The condition that selects the rows by their keys.</param>
/// <param name="Condition">What a row must also satisfy.</param>
/// <param name="Assignment">What follows <c>SET</c>; null for a deletion.</param>
internal sealed record RowsChange(string Table, string Key, string HasKey, string Condition, string? Assignment)
{
    /// <summary>The standard statement up to <c>WHERE</c>.</summary>
    internal string Head => Assignment is null ? $"DELETE FROM {Table}" : $"UPDATE {Table} SET {Assignment}";
}
