namespace Catga.Dashboard.Queries;

/// <summary>Caches a statistic for all open pages, for ten times as long as it takes to read.</summary>
/// <remarks>Counting a million rows can outlast a page's wait. The read continues for a later snapshot.</remarks>
internal sealed class CachedStatistic<T>(
    NodeQueryRunner queries,
    TimeProvider clock,
    Func<CancellationToken, ValueTask<CatgaResult<T>>> read,
    CancellationToken stopping)
    where T : class
{
    private const int CacheTimeFactor = 10;

    private static readonly TimeSpan MinCacheTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Longer than an election, which should not alert an operator.</summary>
    private static readonly TimeSpan FailureThreshold = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private Task _readTask = Task.CompletedTask;
    private T? _value;
    private CatgaError? _error;
    private long _valueAt;
    private long _endedAt;
    private long? _unansweredSince;
    private TimeSpan _lastDuration;
    private TimeSpan _cacheTime;
    private bool _mustRead = true;

    /// <summary>Invalidates the cached value, because an operator has changed something.</summary>
    public void Forget()
    {
        lock (_lock)
            _mustRead = true;
    }

    /// <summary>Returns the value, or the previous one if the read does not complete quickly.</summary>
    public async Task<CachedStatisticResult<T>> GetAsync(CancellationToken cancellationToken)
    {
        Task reading = StartIfDue();
        _ = await queries.TryAsync<Unit>(
            async token =>
            {
                await reading.WaitAsync(token).ConfigureAwait(false);
                return Unit.Value;
            },
            cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            string? failure = FindFailure();
            TimeSpan age = _value is null ? TimeSpan.Zero : clock.GetElapsedTime(_valueAt);
            return new(_value, failure, IsKnown: _value is not null && _error is null && failure is null, age);
        }
    }

    private string? FindFailure()
    {
        if (_error?.Code == CatgaErrorCodes.HandlerFailed)
            return _error.Message;
        return _unansweredSince is { } since && clock.GetElapsedTime(since) > FailureThreshold + _lastDuration
            ? _error?.Message ?? $"No response arrived within {FailureThreshold.TotalSeconds} seconds."
            : null;
    }

    private Task StartIfDue()
    {
        lock (_lock)
        {
            TimeSpan idle = clock.GetElapsedTime(_endedAt);
            if (!_readTask.IsCompleted || (!_mustRead && idle < _cacheTime))
                return _readTask;

            // No page was open, so the last result is stale.
            if (idle > _cacheTime + FailureThreshold)
            {
                _value = null;
                _error = null;
                _unansweredSince = null;
            }

            _mustRead = false;
            _unansweredSince ??= clock.GetTimestamp();

            // All operators see the result, so it must not depend on the request of one of them.
            using (ExecutionContext.SuppressFlow())
                return _readTask = Task.Run(ReadAsync, CancellationToken.None);
        }
    }

    private async Task ReadAsync()
    {
        long began = clock.GetTimestamp();
        CatgaResult<T> result;
        try
        {
            result = await queries.TryAsync(read, ReadTimeout, stopping).ConfigureAwait(false);
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // No page gets another snapshot.
            return;
        }

        lock (_lock)
        {
            (_endedAt, _error, _cacheTime) = (clock.GetTimestamp(), result.Error, MinCacheTime);
            if (!result.IsSuccess)
                return;

            // One slow read, such as the first one or one during an election, says nothing about the size of a table.
            TimeSpan duration = clock.GetElapsedTime(began);
            _cacheTime += CacheTimeFactor * (duration < _lastDuration ? duration : _lastDuration);
            (_value, _valueAt, _lastDuration, _unansweredSince) = (result.Value, _endedAt, duration, null);
        }
    }
}

/// <summary>The cached state of a statistic.</summary>
/// <param name="Value">The last value; null if there is none.</param>
/// <param name="Failure">Why it cannot be read; null while no operator action is needed.</param>
/// <param name="IsKnown">False until a read has succeeded, and while reads fail.</param>
/// <param name="Age">The time since the value was read.</param>
internal sealed record CachedStatisticResult<T>(T? Value, string? Failure, bool IsKnown, TimeSpan Age)
    where T : class;
