/// <summary>Simulates another process that changes each stock item right after the scenario first loads it.</summary>
/// <remarks>
/// On SQLite, a second connection can't write during a transaction. So the rival's changes are committed before the
/// scenario, and the first query for an item returns its earlier values. No rollback can undo such a change.
/// </remarks>
static class Rival
{
    public const string InsertChangedItems = """
        INSERT INTO "Stock" ("Id", "Version", "Notes") VALUES (1, 100, 'rival;'), (2, 100, 'rival;'), (3, 100, 'rival;')
        """;

    private const string SelectEarlierItems = """SELECT "Id", 0 AS "Version", '' AS "Notes" FROM "Stock" """;

    /// <summary>Returns the tracked item, or loads it.</summary>
    public static async Task<StockItem> LoadAsync(
        Books books, Journal journal, int id, CancellationToken cancellationToken) =>
        journal.RivalChanges.Contains(id)
            ? (await books.Stock.FindAsync([id], cancellationToken))!
            : await Query(books, journal, id).SingleAsync(cancellationToken);

    public static IQueryable<StockItem> Query(Books books, Journal journal, int id) =>
        (journal.RivalChanges.Add(id) ? books.Stock.FromSqlRaw(SelectEarlierItems) : books.Stock)
        .Where(item => item.Id == id);
}
