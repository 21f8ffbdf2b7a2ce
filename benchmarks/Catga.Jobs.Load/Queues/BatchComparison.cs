using System.Diagnostics;
using Npgsql;
using Shared;

namespace Catga.Jobs.Load.Queues;

/// <summary>Alternately runs commands as a batch and as plain enqueued ones, from the call to the last one.</summary>
internal sealed class BatchComparison(string connection, int count)
{
    private const int Turns = 3;
    private const int WarmUpCommands = 5_000;

    private readonly Tally _tally = new();

    internal async Task<QueueFigures> RunAsync()
    {
        await using CatgaQueue queue = new(connection, _tally);
        await queue.StartAsync();
        await MeasureAsync(queue, WarmUpCommands, isBatch: true);
        List<(Turn Plain, Turn Batch)> turns = [];
        while (turns.Count < Turns)
        {
            Turn plain = await MeasureAsync(queue, count, isBatch: false);
            turns.Add((plain, await MeasureAsync(queue, count, isBatch: true)));
        }

        string ratios = string.Join(", ", turns.Select(each => $"{each.Batch.Rate / each.Plain.Rate:0.00}"));
        double delay = turns.Max(each => each.Batch.FinalDelay.TotalSeconds);
        return new(
            Comparison.Median(turns.Select(each => each.Batch.Rate)),
            Megabytes: turns.Max(each => each.Batch.Megabytes),
            Remark: FormattableString.Invariant(
                $"{ratios} of the rate of plain commands. The final command starts within {delay:0.0} s. "));
    }

    private async Task<Turn> MeasureAsync(CatgaQueue queue, int commands, bool isBatch)
    {
        await using (NpgsqlConnection database = new(connection))
        {
            await database.OpenAsync();
            await JobRows.ExecuteAsync(database, "TRUNCATE \"CatgaWork\", \"Receipt\"");
        }

        IEnumerable<AddReceipt> items = Enumerable.Range(0, commands).Select(number => new AddReceipt(number));
        (int before, long start) = (_tally.Count, Stopwatch.GetTimestamp());
        _ = isBatch
            ? (await queue.Jobs.EnqueueBatchAsync(items, then: new AddReceipt(-1))).GetValueOrThrow()
            : (await queue.Jobs.EnqueueManyAsync(items)).GetValueOrThrow()[0];
        await WaitForAsync(before + (commands / 2));
        double megabytes = GC.GetTotalMemory(forceFullCollection: true) / 1e6;
        await WaitForAsync(before + commands);
        long last = Stopwatch.GetTimestamp();
        await WaitForAsync(before + commands + (isBatch ? 1 : 0));
        Turn turn = new(
            commands / Stopwatch.GetElapsedTime(start, last).TotalSeconds, Stopwatch.GetElapsedTime(last), megabytes);
        while ((await queue.Jobs.ReadQueuesAsync()).Value.Any(each => each.Waiting + each.Running > 0))
            await Task.Delay(TimeSpan.FromMilliseconds(100));
        return turn;
    }

    private async Task WaitForAsync(int total)
    {
        while (_tally.Count < total)
            await _tally.WaitForAsync(total);
    }

    private sealed record Turn(double Rate, TimeSpan FinalDelay, double Megabytes);
}
