using Catga.EntityFrameworkCore.Tables;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Keeps the first rows of a query by position, until they fill the budget of a reader.</summary>
/// <remarks>
/// The rows can arrive in any order, because a database may lack the memory to sort large ones. Rows that were read
/// without their position keep their order.
/// </remarks>
internal sealed class FirstOutboxRows
{
    private List<OutboxRow> _rows = [];
    private long _bytes;
    private long _firstDropped = long.MaxValue;

    internal static async Task<List<OutboxRow>> ReadAsync(
        IAsyncEnumerable<OutboxRow> query, CancellationToken cancellationToken)
    {
        FirstOutboxRows first = new();
        await foreach (OutboxRow row in query.WithCancellation(cancellationToken).ConfigureAwait(false))
            first.Add(row);
        return first.ToList();
    }

    internal void Add(OutboxRow row)
    {
        if (row.Position >= _firstDropped)
            return;

        _rows.Add(row);
        if ((_bytes += row.Payload.Length) > 2 * MemoryBudget.OfReader)
            ToList();
    }

    internal List<OutboxRow> ToList()
    {
        _rows = [.. _rows.OrderBy(static row => row.Position)];
        while (_rows is [.., var last] && _bytes - last.Payload.Length >= MemoryBudget.OfReader)
        {
            _bytes = _bytes - last.Payload.Length;
            _firstDropped = last.Position;
            _rows.RemoveAt(_rows.Count - 1);
        }

        return _rows;
    }
}
