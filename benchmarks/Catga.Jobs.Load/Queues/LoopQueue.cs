using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace Catga.Jobs.Load.Queues;

/// <summary>
/// What a team writes by hand: a transaction deletes one row with SKIP LOCKED, and does its work. There are no
/// attempts, no history, and no way to see or stop a run.
/// </summary>
internal sealed class LoopQueue(string connection, Tally tally) : IQueueLibrary
{
    private const string Take =
        "DELETE FROM queue WHERE id = (SELECT id FROM queue ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) "
        + "RETURNING content";

    private static readonly TimeSpan IdlePause = TimeSpan.FromMilliseconds(50);

    private readonly PooledDbContextFactory<ReceiptContext> _contexts =
        new(new DbContextOptionsBuilder<ReceiptContext>().UseNpgsql(connection).Options);

    private Task _workers = Task.CompletedTask;
    private volatile bool _stops;

    public async Task StartAsync()
    {
        await QueueHosts.CreateReceiptsAsync(connection);
        await using ReceiptContext context = await _contexts.CreateDbContextAsync();
        await context.Database.ExecuteSqlRawAsync("CREATE TABLE queue (id bigserial PRIMARY KEY, content text)");
        _workers = Task.WhenAll(Enumerable.Range(0, QueueHosts.Workers).Select(_ => Task.Run(WorkAsync)));
    }

    public async Task EnqueueAsync(int number)
    {
        await using ReceiptContext context = await _contexts.CreateDbContextAsync();
        await context.Database.ExecuteSqlAsync(
            $"INSERT INTO queue (content) VALUES ({JsonSerializer.Serialize(new AddReceipt(number))})");
    }

    public async ValueTask DisposeAsync()
    {
        _stops = true;
        await _workers;
    }

    private async Task WorkAsync()
    {
        while (!_stops)
        {
            if (tally.IsResting || !await TryWorkAsync())
                await Task.Delay(IdlePause);
        }
    }

    private async Task<bool> TryWorkAsync()
    {
        await using ReceiptContext context = await _contexts.CreateDbContextAsync();
        await using IDbContextTransaction transaction = await context.Database.BeginTransactionAsync();
        await using NpgsqlCommand take = new(Take, (NpgsqlConnection)context.Database.GetDbConnection());
        if (await take.ExecuteScalarAsync() is not string content)
            return false;

        tally.Handle(context, JsonSerializer.Deserialize<AddReceipt>(content)!.Number);
        context.Database.AutoSavepointsEnabled = false;
        await context.SaveChangesAsync();
        await transaction.CommitAsync();
        return true;
    }
}
