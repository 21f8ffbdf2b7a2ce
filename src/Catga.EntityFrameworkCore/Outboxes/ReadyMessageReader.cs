using System.Data.Common;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Reads messages without a transaction. The relay does this for almost every message with a key.</summary>
internal sealed class ReadyMessageReader(ApplicationDatabase database, PrimaryDatabaseCheck primary)
{
    // The queues have their own session, so that a read of large messages blocks no enqueue.
    private readonly EnqueueAndClaimBatcher _batcher = new(database);
    private bool? _hasSession;

    /// <summary>Returns null if the messages must be claimed in a transaction, or the token is too old.</summary>
    internal async Task<IReadOnlyList<OutboxRow>?> TryReadAsync(
        FencingToken token, int max, CancellationToken cancellationToken)
    {
        List<OutboxRow> rows = await database.RunAsync(
            async (context, cancelled) =>
                await TrySendAsync(context, token.Value, max, cancelled).ConfigureAwait(false)
                ?? await FirstOutboxRows.ReadAsync(Query(context, token.Value, max), cancelled).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        return rows.Count == 0 || rows.Exists(row => !row.IsClaimed) ? null : rows;
    }

    private static IAsyncEnumerable<OutboxRow> Query(DbContext context, long token, int max) =>
        context.Dialect().ReadCommitted is null
            ? context.Model.GetOrAddRuntimeAnnotationValue("Catga:ReadyMessages", static _ => Compile(), 0)(
                context, token, max)
            : TableStatements.QueryCommitted<OutboxRow>(context)
                .Where(row => row.State == OutboxState.Ready
                    && !context.Set<FenceRow>().Any(fence => fence.Resource == FenceName.Outbox && fence.Token > token))
                .OrderBy(row => row.Position).Take(max).AsAsyncEnumerable();

    private static Func<DbContext, long, int, IAsyncEnumerable<OutboxRow>> Compile() =>
        EF.CompileAsyncQuery((DbContext context, long token, int max) => context.Set<OutboxRow>().AsNoTracking()
            .Where(row => row.State == OutboxState.Ready
                && !context.Set<FenceRow>().Any(fence => fence.Resource == FenceName.Outbox && fence.Token > token))
            .OrderBy(row => row.Position).Take(max));

    private async Task<List<OutboxRow>?> TrySendAsync(
        DbContext context, long token, int max, CancellationToken cancellationToken)
    {
        // The shared session has no ambient values, so it cannot serve a relay that the application runs for a tenant.
        _hasSession ??= primary.HasRelay
            && new BatchingCapabilities(context) is { CanShareSession: true, HasOtherInterceptors: false };
        if (_hasSession == false || BatchTable.Find(context, typeof(OutboxRow)) is not { IsUnmodified: true } messages
            || BatchTable.Find(context, typeof(FenceRow)) is not { IsUnmodified: true } fences
            || await primary.IsOtherDatabaseAsync(context, cancellationToken).ConfigureAwait(false))
        {
            return null;
        }

        var dialect = (IBatchDialect)context.Dialect();
        Statement[] statements =
        [
            messages.Create(dialect.ReadMessages, (nameof(OutboxRow.State), OutboxState.Ready), (null, max)),
            fences.Create(
                dialect.FindNewerToken, (nameof(FenceRow.Resource), FenceName.Outbox), (nameof(FenceRow.Token), token)),
        ];
        FirstOutboxRows rows = new();
        return await _batcher.TrySendAsync(statements, ReadAsync, cancellationToken).ConfigureAwait(false)
            ? rows.ToList()
            : null;

        async Task ReadAsync(DbDataReader answer)
        {
            while (await answer.ReadAsync(CancellationToken.None).ConfigureAwait(false))
                rows.Add(OutboxRow.Read(messages, answer));
            await answer.NextResultAsync(CancellationToken.None).ConfigureAwait(false);
            if (answer.HasRows)
                rows = new();
        }
    }
}
