using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Jobs;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Catga.Outbox;
using Catga.Store;
using Catga.Store.Recovery;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.Service.Migration;

/// <summary>Writes the records of a backup of the replicated store to Catga's tables.</summary>
/// <remarks>
/// Runs are copied as they are. The service then treats them as after a restart: it repeats the interrupted ones, and
/// moves those of earlier releases into queues.
/// </remarks>
internal sealed class StoreCopier
{
    private const int RowsPerSave = 500;

    private readonly DbContext _context;
    private readonly IRunStore _runs;
    private readonly IStoreSerializer _serializer;
    private readonly StoreContent _content;
    private readonly DateTimeOffset _now;

    internal StoreCopier(string backup, DbContext context, IServiceProvider services)
    {
        _context = context;
        _runs = services.GetService<IRunStore>() as DatabaseJobStore ?? throw new InvalidOperationException(
            "To copy the replicated store, replace WithReplicatedStore() with WithDatabase<TContext>().");
        _serializer = services.GetService<IStoreSerializer>()
            ?? ActivatorUtilities.CreateInstance<JsonStoreSerializer>(services);
        _content = new StoreContent(backup, _serializer);
        _now = services.GetRequiredService<TimeProvider>().GetUtcNow();
    }

    private IEnumerable<OutboxMessage> AllMessages => _content.Messages.Concat(_content.DeadLetters);

    internal async Task<CatgaResult<StoreCopySummary>> CopyAsync(
        Func<IStoreReader, CancellationToken, Task> copyEntries, CancellationToken cancellationToken)
    {
        if (FindObstacles().ToArray() is [_, ..] obstacles)
        {
            return CatgaError.Conflict(
                "Nothing was copied, because a database cannot store these records. Start the nodes again, resolve "
                + $"each one, and make a new backup.\n- {string.Join("\n- ", obstacles)}");
        }

        if (await IsUsedAsync(cancellationToken).ConfigureAwait(false))
            return CatgaError.Conflict("Nothing was copied, because Catga's tables have rows. Use an empty database.");

        // The descriptions of handlers are a set, so a copy that fails later can add them again.
        await _runs.Handlers!.ExchangeAsync([.. _content.Handlers], [], cancellationToken).ConfigureAwait(false);
        await _context.Database.CreateExecutionStrategy()
            .ExecuteAsync(token => WriteAsync(copyEntries, token), cancellationToken).ConfigureAwait(false);
        return new StoreCopySummary(
            _content.Runs.Count(run => run.EndedAt is null), _content.Jobs.Count(), _content.ReadReplies(_now).Count(),
            AllMessages.Count());
    }

    private IEnumerable<string> FindObstacles()
    {
        foreach (string kind in _content.UnknownKinds)
            yield return $"A later release of Catga has stored records of the kind '{kind}'. Copy with that release.";
        foreach (OutboxMessage message in AllMessages.Where(message => !HasStorableKey(message)))
            yield return $"The key of the message {message.Name} {message.Id} is too long, or has a null character.";
        foreach ((Guid id, _) in AllMessages.CountBy(message => message.Id).Where(count => count.Value > 1))
            yield return $"A pending message and a dead letter have the ID {id}. Delete the dead letter.";
        if (_serializer is JsonStoreSerializer)
            yield break;

        foreach (IGrouping<string, BackedUpReply> replies in _content.ReadReplies(_now)
            .GroupBy(reply => reply.Key.MessageName, StringComparer.Ordinal))
        {
            yield return $"The replies to {replies.Key} have the format of {_serializer.GetType().Name}. Wait until "
                + $"they expire at {replies.Max(reply => reply.ExpiresAt):u}.";
        }
    }

    private bool HasStorableKey(OutboxMessage message)
    {
        try
        {
            return RowOf(message) is not null;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }

    private async Task<bool> IsUsedAsync(CancellationToken cancellationToken) =>
        await _context.Set<WorkRow>().AnyAsync(cancellationToken).ConfigureAwait(false)
        || await _context.Set<JobRow>().AnyAsync(cancellationToken).ConfigureAwait(false)
        || await _context.Set<ReplyRow>().AnyAsync(cancellationToken).ConfigureAwait(false)
        || await _context.Set<OutboxRow>().AnyAsync(cancellationToken).ConfigureAwait(false)
        || await _context.Set<WorkMarkRow>().AnyAsync(cancellationToken).ConfigureAwait(false);

    private async Task WriteAsync(
        Func<IStoreReader, CancellationToken, Task> copyEntries, CancellationToken cancellationToken)
    {
        _context.ChangeTracker.Clear();
        IDbContextTransaction transaction =
            await _context.Database.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using ConfiguredAsyncDisposable ending = transaction.ConfigureAwait(false);
        foreach (TableRow[] rows in ListRows().Chunk(RowsPerSave))
            await _context.InsertAsync(rows, cancellationToken).ConfigureAwait(false);
        foreach (OutboxMessage message in _content.Messages.Where(message => message.Attempts > 0))
            await RecordFailureAsync(message, OutboxState.Ready, cancellationToken).ConfigureAwait(false);
        foreach (OutboxMessage message in _content.DeadLetters)
            await RecordFailureAsync(message, OutboxState.Dead, cancellationToken).ConfigureAwait(false);

        await copyEntries(_content.Entries, cancellationToken).ConfigureAwait(false);
        await _context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
    }

    private IEnumerable<TableRow> ListRows() => _content.Runs.Select(JobChangeWriter.RowOf)
        .Concat(_content.Jobs.Select(JobRow.Create))
        .Concat(_content.CoordinationRecords.Select(WorkMarkRow.Create))
        .Concat(_content.PausedKeys.Select(
            id => new FenceRow { Resource = FenceName.OwnedKey + id, Token = KeyFence.PausedToken }))
        .Concat(_content.ReadReplies(_now).Select(RowOf))
        .Concat(AllMessages.Select(RowOf));

    // A message that has failed is due at once, so that the later ones with its key stay behind it.
    private OutboxRow RowOf(OutboxMessage message) => OutboxRow.Create(
        new(message, message is { Attempts: 0, DueAt: { } due } ? due - message.CreatedAt : TimeSpan.Zero),
        message.CreatedAt.UtcDateTime,
        _content.WasClaimed(message));

    private Task<int> RecordFailureAsync(OutboxMessage message, OutboxState state, CancellationToken cancellationToken)
    {
        string error = StorableText.Clean(message.StoredError ?? "");
        return _context.Set<OutboxRow>().Where(row => row.MessageId == message.Id).ExecuteUpdateAsync(
            row => row.SetProperty(to => to.State, state).SetProperty(to => to.Attempts, message.Attempts)
                .SetProperty(to => to.LastError, error),
            cancellationToken);
    }

    private static ReplyRow RowOf(BackedUpReply reply)
    {
        ReplyKey key = reply.IsOfCommand ? ReplyKey.OfCommand(reply.Key) : ReplyKey.Of(reply.Key);
        bool isSuccess = reply.Reply.Span is [1, ..];
        string json = !reply.Reply.IsEmpty ? Encoding.UTF8.GetString(reply.Reply.Span[1..]) : JsonSerializer.Serialize(
            ClusterErrors.OutcomeUnknown(key.MessageId, "The command was executed, but its response was not stored."),
            TableJson.Default.CatgaError);
        return new()
        {
            Id = key.Id,
            MessageName = key.MessageName,
            MessageId = key.MessageId,
            Digest = key.Digest,
            Response = isSuccess ? json : null,
            Error = isSuccess ? null : json,
            ExpiresAt = reply.ExpiresAt,
        };
    }
}
