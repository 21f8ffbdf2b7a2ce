using System.Diagnostics;
using Npgsql;
using Shared;

namespace Catga.Jobs.Load.Queues;

/// <summary>Measures one case of the queues, in a process and a database of its own.</summary>
internal sealed class QueueRun(string connection, LoadSettings settings)
{
    internal const string OnMariaDb = "mariadbkeyed";

    private const int Producers = 4;
    private const int MostWaiting = 500;
    private const int IdleCommands = 21;
    private const int IdleCommandsPerTurn = 7;
    private const int ManyTurns = 3;
    private const int BehindKey = 1_000;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(2);

    private readonly Tally _tally = new();
    private IQueueLibrary? _library;
    private bool _isWarm;

    private TimeSpan Duration => TimeSpan.FromSeconds(settings.Seconds);

    /// <summary>Whether a case is a library that is compared with the others, and so can be measured again.</summary>
    internal static bool TakesTurns(string name) => !name.Contains('-', StringComparison.Ordinal);

    internal async Task<QueueFigures> RunAsync(string name) => name.Split('-') switch
    {
        ["replicas", var count] => await ScaleAsync(int.Parse(count, provider: null)),
        [var kind and ("backlog" or "key"), var count] =>
            await DrainAsync(kind == "key", int.Parse(count, provider: null)),
        ["search", var count] => await SearchAsync(int.Parse(count, provider: null)),
        ["many", var count] => await CompareManyAsync(int.Parse(count, provider: null)),
#if BATCHES
        ["batch", var count] => await new BatchComparison(connection, int.Parse(count, provider: null)).RunAsync(),
#endif
        ["keyed" or "releasekeyed" or OnMariaDb] => await CompareKeyAsync(name == OnMariaDb),
        ["other", "replica"] => await MeasureOtherReplicaAsync(),
        ["long", "transaction"] => await CompareBesideTransactionAsync(),
        _ => await CompareAsync(_library ??= name switch
        {
            "catga" or "release" => new CatgaQueue(connection, _tally, hasBehaviors: settings.Behaviors),
            "loop" => new LoopQueue(connection, _tally),
            "wolverine" => new WolverineQueue(connection, _tally, settings.Behaviors),
            "hangfire" => new HangfireQueue(connection, _tally),
            _ => throw new InvalidOperationException($"There is no case {name}."),
        }),
    };

    private async Task<QueueFigures> CompareAsync(IQueueLibrary library)
    {
        _tally.IsResting = false;
        if (!_isWarm)
        {
            await library.StartAsync();
            await ProduceAsync(library, Duration);
            _isWarm = true;
        }

        QueueFigures figures = await MeasureAsync(() => ProduceAsync(library, Turn));
        double delay = await MeasureDelayAsync(library, IdleCommandsPerTurn);
        _tally.IsResting = true;
        return figures with { Delay = delay };
    }

    private async Task<QueueFigures> CompareKeyAsync(bool isMariaDb)
    {
        _tally.IsResting = false;
        if (_library is null)
        {
            CatgaQueue library = new(connection, _tally, isMariaDb: isMariaDb);
            await (_library = library).StartAsync();
            await RunAllAsync();
            await RunAllAsync();
        }

        QueueFigures figures = await (isMariaDb ? MeasureProcessAsync(RunAllAsync) : MeasureAsync(RunAllAsync));
        _tally.IsResting = true;
        return figures;

        async Task RunAllAsync()
        {
            int count = _tally.Count + BehindKey;
            (await ((CatgaQueue)_library).Jobs.EnqueueManyAsync(Enumerable.Repeat(new AddReceiptInTurn(7), BehindKey)))
                .GetValueOrThrow();
            await _tally.WaitForAsync(count);
        }
    }

    // Producers and workers share the processors, so the rate contains the cost of both.
    private async Task ProduceAsync(IQueueLibrary library, TimeSpan duration)
    {
        (int enqueued, long start) = (_tally.Count, Stopwatch.GetTimestamp());
        await Task.WhenAll(Enumerable.Range(0, Producers).Select(_ => Task.Run(async () =>
        {
            while (Stopwatch.GetElapsedTime(start) < duration)
            {
                await (Volatile.Read(ref enqueued) - _tally.Count > MostWaiting
                    ? Task.Delay(TimeSpan.FromMilliseconds(10))
                    : library.EnqueueAsync(Interlocked.Increment(ref enqueued)));
            }
        })));
        await _tally.WaitForAsync(enqueued);
    }

    private async Task<QueueFigures> CompareBesideTransactionAsync()
    {
        await using NpgsqlConnection other = new(connection);
        await other.OpenAsync();
        await JobRows.ExecuteAsync(other, "BEGIN; SELECT txid_current()");
        return await CompareAsync(new CatgaQueue(connection, _tally));
    }

    private async Task<QueueFigures> MeasureOtherReplicaAsync()
    {
        await using CatgaQueue producer = new(connection, _tally, places: 0);
        await using CatgaQueue worker = new(connection, _tally);
        await producer.StartAsync();
        await worker.StartAsync();
        return new(Rate: 0, await MeasureDelayAsync(producer, IdleCommands));
    }

    private async Task<QueueFigures> ScaleAsync(int replicas)
    {
        await FillAsync(new AddReceipt(0, Milliseconds: 100), settings.Due);
        await Task.WhenAll(Enumerable.Range(0, replicas).Select(_ => new CatgaQueue(connection, _tally).StartAsync()));
        return await MeasureRateAsync();
    }

    private async Task<QueueFigures> DrainAsync(bool hasKey, int count)
    {
        await FillAsync(hasKey ? new AddReceiptInTurn(7) : new AddReceipt(0), count);
        CatgaQueue worker = new(connection, _tally);
        await worker.StartAsync();

        // Runs that arrive one by one are blocked by their key immediately. These arrived together, so wait for that.
        while (hasKey && (await worker.Jobs.ReadQueuesAsync()).Value.Sum(queue => queue.Due) > 1)
            await Task.Delay(TimeSpan.FromSeconds(1));

        // The server would renew its statistics within a minute. Until then, it may read all runs behind the key.
        await using (NpgsqlConnection database = new(connection))
        {
            await database.OpenAsync();
            await JobRows.ExecuteAsync(database, "ANALYZE \"CatgaWork\"");
        }

        return await MeasureRateAsync() with { Megabytes = GC.GetTotalMemory(forceFullCollection: true) / 1e6 };
    }

    /// <summary>Alternately stores commands in one call and one by one. No worker claims them.</summary>
    private async Task<QueueFigures> CompareManyAsync(int count)
    {
        await using CatgaQueue producer = new(connection, _tally, places: 0);
        await producer.StartAsync();
        AddReceipt[] commands = [.. Enumerable.Range(0, count).Select(number => new AddReceipt(number))];
        List<(double Single, double Many)> seconds = [];

        // The first iteration only warms up.
        for (int turn = 0; turn <= ManyTurns; turn++)
        {
            long start = Stopwatch.GetTimestamp();
            foreach (AddReceipt command in commands)
                await producer.EnqueueAsync(command.Number);
            long middle = Stopwatch.GetTimestamp();
            (await producer.Jobs.EnqueueManyAsync(commands)).GetValueOrThrow();
            seconds.Add(
                (Stopwatch.GetElapsedTime(start, middle).TotalSeconds, Stopwatch.GetElapsedTime(middle).TotalSeconds));
        }

        double Median(Func<(double Single, double Many), double> figure) =>
            Comparison.Median(seconds.Skip(1).Select(figure));
        (double single, double ratio) = (Median(each => each.Single), Median(each => each.Single / each.Many));
        return new(count / Median(each => each.Many), Remark: FormattableString.Invariant(
            $"stored {ratio:0.0} times as fast as one by one ({count / single:N0} per second)"));
    }

    /// <summary>Measures the queries of the dashboard.</summary>
    private async Task<QueueFigures> SearchAsync(int count)
    {
        await FillAsync(new AddReceipt(0), count);
        await using CatgaQueue reader = new(connection, _tally, places: 0);
        await reader.StartAsync();
        RunSearch waiting = new() { State = JobRunState.Waiting };
        double counting = await TimeAsync(() => reader.Jobs.ReadQueuesAsync());
        double listing = await TimeAsync(() => reader.Jobs.FindRunsAsync(waiting));
        double searching = await TimeAsync(() => reader.Jobs.FindRunsAsync(waiting with { Text = "in no run" }));
        return new(Rate: 0, Remark: FormattableString.Invariant(
            $"counting takes {counting:0} ms, a page {listing:0} ms, and a search for a text {searching:0} ms"));

        static async Task<double> TimeAsync<T>(Func<ValueTask<CatgaResult<T>>> call)
        {
            List<double> times = [];
            while (times.Count < 3)
            {
                long start = Stopwatch.GetTimestamp();
                (await call()).GetValueOrThrow();
                times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            }

            return times.Order().ElementAt(1);
        }
    }

    private async Task FillAsync(ICommand command, int count)
    {
        await using CatgaQueue producer = new(connection, _tally, places: 0);
        await producer.StartAsync();
        (await producer.Jobs.EnqueueAsync(command)).GetValueOrThrow();
        await using NpgsqlConnection database = new($"{connection};Pooling=false;Command Timeout=300");
        await database.OpenAsync();
        await new JobRows(database, count).CopyAsync(
            "\"CatgaWork\"",
            "true",
            "\"Id\" = md5(copy::text)::uuid, \"StartAt\" = \"StartAt\" - copy * interval '1 us'");
    }

    /// <summary>Returns the commands per second, after some time to warm up.</summary>
    private async Task<QueueFigures> MeasureRateAsync()
    {
        await _tally.WaitForAsync(1);
        await Task.Delay(Duration);
        return await MeasureAsync(() => Task.Delay(Duration));
    }

    private async Task<QueueFigures> MeasureAsync(Func<Task> load)
    {
        await using NpgsqlConnection database = new(connection);
        await database.OpenAsync();
        ServerProcesses server = new(database.ProcessID);
        (TimeSpan time, int before) = (server.ReadProcessorTime(), _tally.Count);
        return await MeasureProcessAsync(load) with
        {
            Server = (server.ReadProcessorTime() - time).TotalMicroseconds / int.Max(1, _tally.Count - before),
        };
    }

    private async Task<QueueFigures> MeasureProcessAsync(Func<Task> load)
    {
        (TimeSpan time, int before, long start) =
            (Environment.CpuUsage.TotalTime, _tally.Count, Stopwatch.GetTimestamp());
        await load();
        int count = int.Max(1, _tally.Count - before);
        return new(count / Stopwatch.GetElapsedTime(start, _tally.LastStart).TotalSeconds)
        {
            Process = (Environment.CpuUsage.TotalTime - time).TotalMicroseconds / count,
        };
    }

    /// <summary>Returns the median of the milliseconds from the call that enqueues a command to its handler.</summary>
    private async Task<double> MeasureDelayAsync(IQueueLibrary library, int commands)
    {
        List<double> delays = [];
        for (int command = 0; command < commands; command++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(130));
            (int before, long start) = (_tally.Count, Stopwatch.GetTimestamp());
            await library.EnqueueAsync(command);
            await _tally.WaitForAsync(before + 1);
            delays.Add(Stopwatch.GetElapsedTime(start, _tally.LastStart).TotalMilliseconds);
        }

        return delays.Order().ElementAt(commands / 2);
    }
}
