using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Catga.TestKit.Waiting;

/// <summary>Waits for a state that raises no signal. If there is a signal, await it with a <see cref="Deadline"/>.</summary>
public static class Poll
{
    /// <summary>The interval for a condition that only reads memory.</summary>
    public static readonly TimeSpan ShortInterval = TimeSpan.FromMilliseconds(2);

    private static readonly TimeSpan DefaultInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Polls until a condition is true.</summary>
    /// <param name="what">A description of the condition, for the timeout message.</param>
    /// <param name="condition">The condition.</param>
    /// <param name="within">The timeout. Default: <see cref="Deadline.Default"/>.</param>
    /// <param name="describe">Adds to the timeout message, such as the end of a log.</param>
    /// <param name="interval">The time between checks. Default: 50 ms.</param>
    public static Task UntilAsync(
        string what, Func<Task<bool>> condition, TimeSpan? within = null, Func<string>? describe = null, TimeSpan? interval = null) =>
        RunAsync(what, condition, within, describe, interval ?? DefaultInterval, interval ?? DefaultInterval);

    /// <summary>Polls until a condition is true. The interval starts short, and grows as the wait continues.</summary>
    public static Task UntilAsync(string what, Func<bool> condition, TimeSpan? within = null, Func<string>? describe = null) =>
        RunAsync(what, () => Task.FromResult(condition()), within, describe, ShortInterval, DefaultInterval);

    /// <summary>Polls until a condition is true, and uses its source code as the description.</summary>
    public static Task UntilAsync(
        Func<bool> condition, Func<string>? describe = null, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        UntilAsync(what, condition, describe: describe);

    /// <summary>Polls until a function returns a value.</summary>
    public static async Task<T> UntilAsync<T>(string what, Func<Task<T?>> find, TimeSpan? within = null)
        where T : class
    {
        T? found = null;
        await UntilAsync(what, async () => (found = await find()) is not null, within);
        return found!;
    }

    /// <summary>Polls until a function returns a value, and uses its source code as the description.</summary>
    public static async Task<T> UntilAsync<T>(
        Func<T?> find, Func<string>? describe = null, [CallerArgumentExpression(nameof(find))] string what = "")
        where T : class
    {
        T? found = null;
        await UntilAsync(what, () => (found = find()) is not null, describe: describe);
        return found!;
    }

    /// <summary>Advances a fake clock in steps until a condition is true.</summary>
    /// <remarks>It does not wait for other threads, so no timeout on this clock may affect the test.</remarks>
    public static Task AdvanceUntilAsync(
        Action<TimeSpan> advance, TimeSpan step, Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        return UntilAsync(what, CheckOrAdvanceAsync, interval: ShortInterval);

        Task<bool> CheckOrAdvanceAsync()
        {
            bool isMet = condition();
            if (!isMet)
                advance(step);
            return Task.FromResult(isMet);
        }
    }

    /// <summary>Waits for a fixed time. Use it for the duration of a fault, such as a three-second pause.</summary>
    public static async Task LastAsync(TimeSpan duration)
    {
        using PeriodicTimer timer = new(duration);
        await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
    }

    private static async Task RunAsync(
        string what, Func<Task<bool>> condition, TimeSpan? within, Func<string>? describe, TimeSpan minInterval, TimeSpan maxInterval)
    {
        TimeSpan limit = within ?? Deadline.Default;
        long start = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            TimeSpan elapsed = Stopwatch.GetElapsedTime(start);
            if (elapsed >= limit)
                throw new TimeoutException($"Not within {limit.TotalSeconds} s: {what}{CapturedVariableFormatter.By(condition)}\n{describe?.Invoke()}");

            await LastAsync(TimeSpan.FromTicks(long.Clamp(elapsed.Ticks / 20, minInterval.Ticks, maxInterval.Ticks)));
        }
    }
}
