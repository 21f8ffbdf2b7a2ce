using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Stores the handler records in the fencing token table, so that they need no migration.</summary>
/// <remarks>
/// An entry is split into rows with the names <c>handler/{key}/{part}</c>, and the number of the part in place of a
/// token. Its key is its digest, so an incomplete entry can be detected.
/// </remarks>
internal sealed class DatabaseHandlerRecordStore(ApplicationDatabase database) : IHandlerDescriptorStore
{
    private const string Prefix = FenceName.Handler;
    private const int MaxPartLength = 220;

    public Task<IReadOnlyList<string>> ExchangeAsync(
        IReadOnlyList<string> added, IReadOnlyList<string> removed, CancellationToken cancellationToken) =>
        database.RunAsync(
            async (context, token) =>
            {
                foreach (FenceRow row in added.SelectMany(RowsOf))
                    await context.TryInsertQuietlyAsync(row, token).ConfigureAwait(false);
                foreach (string name in removed.SelectMany(RowsOf).Select(row => row.Resource))
                {
                    await context.RunQuietlyAsync(
                        () => new TableStatements(context, typeof(FenceRow)).Delete((nameof(FenceRow.Resource), name)),
                        static (command, cancelled) => command.ExecuteNonQueryAsync(cancelled),
                        token).ConfigureAwait(false);
                }

                return await ReadAsync(context, token).ConfigureAwait(false);
            },
            cancellationToken);

    private static IEnumerable<FenceRow> RowsOf(string entry) => entry.Chunk(MaxPartLength).Select((part, number) =>
        new FenceRow
            { Resource = $"{Prefix}{IHandlerDescriptorStore.KeyOf(entry)}/{new string(part)}", Token = number });

    private static async Task<IReadOnlyList<string>> ReadAsync(DbContext context, CancellationToken cancellationToken)
    {
        IReadOnlyList<string[]> rows = await context.ReadQuietlyAsync(
            static each => each.Set<FenceRow>()
                .Where(row => row.Resource.StartsWith(Prefix)).OrderBy(row => row.Token).Select(row => row.Resource),
            static row => row.GetString(0).Split('/', 3),
            cancellationToken).ConfigureAwait(false);
        return
        [
            .. from row in rows
               group row[^1] by row[1] into parts
               let entry = string.Concat(parts)
               where IHandlerDescriptorStore.KeyOf(entry) == parts.Key
               select entry,
        ];
    }
}
