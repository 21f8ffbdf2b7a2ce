using System.Data;
using System.Data.Common;
using System.Text;
using System.Text.Json;
using Catga.Cluster;
using Catga.Inbox;
using Catga.Messaging;
using Catga.Messaging.Values;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Stores the replies to messages, and finds them when a duplicate arrives.</summary>
internal sealed class ReplyStatements(
    ApplicationDatabase database,
    IOptions<EntityFrameworkOptions> options,
    IOptions<MessageSerializerOptions> messageOptions,
    TimeProvider clock)
{
    private static readonly TimeSpan ProofWindow = TimeSpan.FromHours(1);

    private readonly ValueSerializer _values = messageOptions.Value.Values;

    private DateTime Now => clock.GetUtcNow().UtcDateTime;

    /// <summary>
    /// Begins to handle a message in the transaction of the context. If another transaction handles the same message,
    /// this method waits for its end. <paramref name="reply"/> is the success reply if it is known in advance, or a row
    /// without a reply.
    /// </summary>
    /// <returns>The reply of an earlier transaction; null when the caller must handle the message.</returns>
    internal async Task<ReplyRow?> BeginAsync(DbContext context, ReplyRow reply, CancellationToken cancellationToken) =>
        await TryInsertAsync(context, reply, cancellationToken).ConfigureAwait(false)
            ? null
            : await AddAsync(context, reply, cancellationToken).ConfigureAwait(false);

    /// <summary>Stores the reply to a message that <see cref="BeginAsync"/> has begun.</summary>
    internal static Task CompleteAsync(DbContext context, ReplyRow reply, CancellationToken cancellationToken) =>
        context.Set<ReplyRow>()
            .Where(row => row.Id == reply.Id)
            .ExecuteUpdateAsync(
                row => row.SetProperty(to => to.Response, reply.Response).SetProperty(to => to.Error, reply.Error),
                cancellationToken);

    /// <summary>Stores a reply, unless there is one already.</summary>
    /// <returns>The reply that was stored before; null when there was none.</returns>
    internal async Task<ReplyRow?> AddAsync(DbContext context, ReplyRow reply, CancellationToken cancellationToken)
    {
        while (true)
        {
            ReplyRow? earlier = await TableStatements.QueryCommitted<ReplyRow>(context)
                .FirstOrDefaultAsync(row => row.Id == reply.Id, cancellationToken).ConfigureAwait(false);
            if (earlier is not null && IsReply(earlier))
                return earlier;

            if (earlier is not null)
            {
                // Checks the row again, because another process may have replaced it with a reply in the meantime.
                DateTime now = Now;
                await context.Set<ReplyRow>()
                    .Where(row => row.Id == reply.Id
                        && (row.ExpiresAt <= now || (row.Response == null && row.Error == null)))
                    .ExecuteDeleteAsync(cancellationToken).ConfigureAwait(false);
            }

            try
            {
                if (await context.TryInsertAsync(reply, cancellationToken).ConfigureAwait(false))
                    return null;
                if (earlier is not null && await FindHiddenAsync().ConfigureAwait(false) is { } replacement)
                    return replacement;
            }
            catch (DbUpdateException failure) when (!context.Dialect().EndsTransactionSilently(failure))
            {
                if (await FindHiddenAsync().ConfigureAwait(false) is not { } committed)
                    throw;
                return committed;
            }
        }

        // With a strict isolation level, a transaction does not see a reply that was committed after its beginning.
        // Another connection sees it.
        async Task<ReplyRow?> FindHiddenAsync() => context.Database.CurrentTransaction is null
            ? null
            : await database.RunAsync((other, token) => FindAsync(other, reply.Id, token), cancellationToken)
                .ConfigureAwait(false);
    }

    /// <summary>Inserts a reply with one round trip, where the database can do that.</summary>
    /// <returns>False when there is a row with this key, or the database needs several statements.</returns>
    private static async Task<bool> TryInsertAsync(
        DbContext context, ReplyRow reply, CancellationToken cancellationToken)
    {
        // With a stricter isolation level, the statement could end the transaction.
        if (context.Dialect().SkipDuplicate is null
            || context.Database.CurrentTransaction?.GetDbTransaction().IsolationLevel != IsolationLevel.ReadCommitted)
        {
            return false;
        }

        if (BatchTable.Find(context, typeof(ReplyRow)) is { IsUnmodified: true } table)
        {
            using DbBatch batch =
                Statement.CreateBatch(context, [table.Insert(reply, context.Dialect().SkipDuplicate)]);
            return await batch.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false) == 1;
        }

        DbCommand insert = new TableStatements(context, typeof(ReplyRow)).TryInsert(ValuesOf(reply));
        await using (insert.ConfigureAwait(false))
            return await insert.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false) == 1;
    }

    internal static (string Column, object? Value)[] ValuesOf(ReplyRow reply) =>
    [
        (nameof(ReplyRow.Id), reply.Id),
        (nameof(ReplyRow.MessageName), reply.MessageName),
        (nameof(ReplyRow.MessageId), reply.MessageId),
        (nameof(ReplyRow.Digest), reply.Digest),
        (nameof(ReplyRow.Response), reply.Response),
        (nameof(ReplyRow.Error), reply.Error),
        (nameof(ReplyRow.ExpiresAt), reply.ExpiresAt),
    ];

    /// <summary>Finds the reply to a message; null when there is none.</summary>
    internal Task<ReplyRow?> FindAsync(DbContext context, ReplyKey key, CancellationToken cancellationToken) =>
        FindAsync(context, key.Id, cancellationToken);

    /// <summary>Finds a command's reply under its <see cref="InboxKey.Alternate"/> key; null if it has none.</summary>
    internal async ValueTask<ReplyRow?> FindAlternateAsync(
        DbContext context, ReplyKey key, CancellationToken cancellationToken) =>
        key.Message.Alternate is { } alternate
        && await FindAsync(context, ReplyKey.OfCommand(alternate), cancellationToken).ConfigureAwait(false) is { } row
        && CheckDigest(alternate, row)?.Code != ClusterErrorCodes.IdReused
            ? row
            : null;

    private async Task<ReplyRow?> FindAsync(DbContext context, Guid id, CancellationToken cancellationToken)
    {
        ReplyRow? row = await TableStatements.QueryCommitted<ReplyRow>(context)
            .FirstOrDefaultAsync(row => row.Id == id, cancellationToken).ConfigureAwait(false);
        return row is not null && IsReply(row) ? row : null;
    }

    /// <summary>Removes a limited number of expired replies, so that no statement holds its locks for long.</summary>
    /// <returns>Whether there can be more.</returns>
    internal async Task<bool> RemoveSomeExpiredAsync(DbContext context, CancellationToken cancellationToken)
    {
        DateTime now = Now;
        IQueryable<ReplyRow> expired = context.Set<ReplyRow>().Where(row => row.ExpiresAt <= now);
        IQueryable<ReplyRow> oldest = expired.OrderBy(row => row.ExpiresAt).Take(OutboxRow.MaxParameters);
        if (await context.FindLowestAsync(_ => oldest.Select(_ => 0), cancellationToken).ConfigureAwait(false) is null)
            return false;

        Guid[] ids = await oldest.Select(row => row.Id).ToArrayAsync(cancellationToken).ConfigureAwait(false);
        await expired.Where(row => ids.Contains(row.Id)).DeleteAsync<ReplyRow, Guid>(context, cancellationToken)
            .ConfigureAwait(false);
        return ids.Length == OutboxRow.MaxParameters;
    }

    /// <summary>Creates the row that an attempt of a transaction adds, to prove that it was committed.</summary>
    internal ReplyRow CreateMarker(string messageName)
    {
        var id = Guid.NewGuid();
        return new() { Id = id, MessageName = messageName, MessageId = id, ExpiresAt = Now + ProofWindow };
    }

    // The context can be in the middle of a save, so this does not use its change tracker.
    internal static Task InsertMarkerAsync(DbContext context, ReplyRow marker, CancellationToken cancellationToken) =>
        new TableStatements(context, typeof(ReplyRow)).Insert(ValuesOf(marker)).RunAsync(cancellationToken);

    /// <summary>Finds the markers of the current transaction that a rollback to a savepoint has removed.</summary>
    internal static async Task<HashSet<Guid>> FindUndoneMarkersAsync(
        DbContext context, IEnumerable<Guid> markers, CancellationToken cancellationToken)
    {
        HashSet<Guid> undone = [.. markers];
        foreach (Guid[] some in undone.ToArray().Chunk(OutboxRow.MaxParameters))
        {
            undone.ExceptWith(await context.Set<ReplyRow>().Where(row => some.Contains(row.Id))
                .Select(row => row.Id).ToListAsync(cancellationToken).ConfigureAwait(false));
        }

        return undone;
    }

    /// <summary>Finds out whether a transaction committed its marker row. If not, it never will.</summary>
    internal static async Task<bool> IsCommittedAsync(
        DbContext context, ReplyRow proof, CancellationToken cancellationToken)
    {
        // While the database is still committing the transaction, this insert waits. If its response is lost, Entity
        // Framework retries it and finds this row, which must not be mistaken for the transaction's marker.
        ReplyRow denial = new()
        {
            Id = proof.Id,
            MessageName = proof.MessageName,
            MessageId = Guid.Empty,
            ExpiresAt = proof.ExpiresAt,
        };
        return !await context.TryInsertAsync(denial, cancellationToken).ConfigureAwait(false)
            && await context.Set<ReplyRow>()
                .AnyAsync(row => row.Id == proof.Id && row.MessageId == proof.MessageId, cancellationToken)
                .ConfigureAwait(false);
    }

    internal ReplyRow Write<TResponse>(ReplyKey key, CatgaResult<TResponse> reply) =>
        reply.TryGetValue(out TResponse? value, out CatgaError? error)
            ? CreateRow(key, TextOf(_values.WriteResponse(value, typeof(TResponse)), key))
            : CreateRow(
                key, error: TextOf(JsonSerializer.SerializeToUtf8Bytes(error, TableJson.Default.CatgaError), key));

    /// <summary>Reads the reply for a duplicate. Returns an error if the duplicate's content differs.</summary>
    internal CatgaResult<TResponse> Read<TResponse>(ReplyRow row, ReplyKey key)
    {
        if (CheckDigest(row.Id == key.Id ? key.Message : key.Message.Alternate ?? key.Message, row) is { } reused)
            return reused;
        return row.Response is not null
            ? _values.ReadReply<TResponse>(Encoding.UTF8.GetBytes(row.Response))
            : JsonSerializer.Deserialize(row.Error!, TableJson.Default.CatgaError)!;
    }

    private static string TextOf(byte[] json, ReplyKey key) =>
        Encoding.UTF8.GetString([.. json, .. key.Message.Suffix]);

    private CatgaError? CheckDigest(InboxKey key, ReplyRow row) =>
        key.CheckDigest(ReplySuffix.Toggle(row.Digest, Encoding.UTF8.GetBytes(row.Response ?? row.Error!)), _values);

    // An expired reply is ignored, as is the row of a handler that failed while the enclosing transaction committed.
    private bool IsReply(ReplyRow row) => row.ExpiresAt > Now && (row.Response ?? row.Error) is not null;

    /// <summary>Creates a row, by default without a reply.</summary>
    internal ReplyRow CreateRow(ReplyKey key, string? response = null, string? error = null) => new()
    {
        Id = key.Id,
        MessageName = key.MessageName,
        MessageId = key.MessageId,
        Digest = key.Digest,
        Response = response,
        Error = error,
        ExpiresAt = Now + options.Value.ReplyWindow,
    };
}
