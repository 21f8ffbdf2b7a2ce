using System.Data.Common;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>The statements of one heartbeat, and the actions that process their results.</summary>
internal sealed class HeartbeatBatch(DbContext context) : IDisposable
{
    private readonly List<Step> _steps = [];

    internal DbContext Context => context;

    internal void Write(DbCommand change) => _steps.Add(new(change));

    /// <summary>Adds a query, which may not see this heartbeat's writes. The returned list is filled later.</summary>
    internal IReadOnlyList<T> Read<T>(RepeatedQuery query, Func<DbDataReader, T> read) =>
        Read(query.CreateCommand(context), read);

    internal IReadOnlyList<T> Read<T>(DbCommand query, Func<DbDataReader, T> read)
    {
        List<T> rows = [];
        _steps.Add(new(query, row => rows.Add(read(row))));
        return rows;
    }

    /// <summary>Adds work that runs when the statements before it have succeeded.</summary>
    internal void Then(Func<CancellationToken, Task> work) => _steps.Add(new(Work: work));

    /// <summary>Runs all statements in one round trip, or one after the other.</summary>
    internal async Task RunAsync(bool together, CancellationToken cancellationToken)
    {
        together &= context.Database.GetDbConnection().CanCreateBatch;
        if (together)
            await SendTogetherAsync(cancellationToken).ConfigureAwait(false);
        foreach (Step step in _steps.Where(step => !together || step.Command is null))
        {
            cancellationToken.ThrowIfCancellationRequested();
            await (step switch
            {
                { Work: { } work } => work(cancellationToken),
                { Read: null } => step.Command!.RunAsync(cancellationToken),
                _ => ReadAsync(step.Command!.ExecuteReaderAsync(cancellationToken), [step], cancellationToken),
            }).ConfigureAwait(false);
        }
    }

    public void Dispose() => _steps.ForEach(step => step.Command?.Dispose());

    // The queries come first, so that the server holds no lock while it waits for a frozen process to read them.
    private async Task SendTogetherAsync(CancellationToken cancellationToken)
    {
        Step[] steps = [.. _steps.Where(step => step.Command is not null).OrderBy(step => step.Read is null)];
        using DbBatch batch = context.Database.GetDbConnection().CreateBatch();
        foreach (DbCommand command in steps.Select(step => step.Command!))
        {
            DbParameter[] values = [.. command.Parameters.Cast<DbParameter>()];
            command.Parameters.Clear();
            DbBatchCommand part = batch.CreateBatchCommand();
            part.CommandText = command.CommandText;
            part.Parameters.AddRange(values);
            batch.BatchCommands.Add(part);
            batch.Timeout = command.CommandTimeout;
        }

        await ReadAsync(batch.ExecuteReaderAsync(cancellationToken), steps, cancellationToken).ConfigureAwait(false);
    }

    private static async Task ReadAsync(Task<DbDataReader> sent, Step[] steps, CancellationToken cancellationToken)
    {
        DbDataReader reader = await sent.ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            int result = 0;
            do
            {
                while (await reader.ReadAsync(cancellationToken).ConfigureAwait(false))
                    steps[result].Read!(reader);
                result++;
            }
            while (await reader.NextResultAsync(cancellationToken).ConfigureAwait(false));
        }
    }

    private sealed record Step(
        DbCommand? Command = null, Action<DbDataReader>? Read = null, Func<CancellationToken, Task>? Work = null);
}
