namespace Catga.Dashboard.Asking;

/// <summary>Reads a figure for all open pages, and keeps it ten times as long as reading it takes.</summary>
/// <remarks>
/// To count a million rows can take longer than a page waits. The read goes on, and a later snapshot has it.
/// </remarks>
internal sealed class KeptReading<T>(
    NodeQuestions questions,
    TimeProvider clock,
    Func<CancellationToken, ValueTask<CatgaResult<T>>> read,
    CancellationToken stopping)
    where T : class
{
    private const int KeptTimesAsLong = 10;

    private static readonly TimeSpan ShortestKeeping = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestRead = TimeSpan.FromSeconds(30);

    /// <summary>An election takes less time. It is no reason to call a person.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private Task _reading = Task.CompletedTask;
    private T? _value;
    private CatgaError? _error;
    private long _valueAt;
    private long _endedAt;
    private long? _unansweredSince;
    private TimeSpan _lastDuration;
    private TimeSpan _keeping;
    private bool _mustRead = true;

    /// <summary>Has the figure read again, because an operator has changed something.</summary>
    public void Forget()
    {
        lock (_lock)
            _mustRead = true;
    }

    /// <summary>Returns the figure. If a read needs more than a moment, this returns the last one.</summary>
    public async Task<Reading<T>> GetAsync(CancellationToken cancellationToken)
    {
        Task reading = StartIfDue();
        _ = await questions.TryAsync<Unit>(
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
        return _unansweredSince is { } since && clock.GetElapsedTime(since) > Patience + _lastDuration
            ? _error?.Message ?? $"No response arrived within {Patience.TotalSeconds} seconds."
            : null;
    }

    private Task StartIfDue()
    {
        lock (_lock)
        {
            TimeSpan idle = clock.GetElapsedTime(_endedAt);
            if (!_reading.IsCompleted || (!_mustRead && idle < _keeping))
                return _reading;

            // No page was open, so the last result says nothing about the present.
            if (idle > _keeping + Patience)
                (_value, _error, _unansweredSince) = (null, null, null);
            _mustRead = false;
            _unansweredSince ??= clock.GetTimestamp();

            // All operators see the result, so it must not depend on the request of one of them.
            using (ExecutionContext.SuppressFlow())
                return _reading = Task.Run(ReadAsync, CancellationToken.None);
        }
    }

    private async Task ReadAsync()
    {
        long began = clock.GetTimestamp();
        CatgaResult<T> result;
        try
        {
            result = await questions.TryAsync(read, LongestRead, stopping).ConfigureAwait(false);
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // No page gets another snapshot.
            return;
        }

        lock (_lock)
        {
            (_endedAt, _error, _keeping) = (clock.GetTimestamp(), result.Error, ShortestKeeping);
            if (!result.IsSuccess)
                return;

            // One slow read, such as the first one or one during an election, says nothing about the size of a table.
            TimeSpan duration = clock.GetElapsedTime(began);
            _keeping += KeptTimesAsLong * (duration < _lastDuration ? duration : _lastDuration);
            (_value, _valueAt, _lastDuration, _unansweredSince) = (result.Value, _endedAt, duration, null);
        }
    }
}

/// <summary>What is known about a figure.</summary>
/// <param name="Value">The last figure; null if there is none.</param>
/// <param name="Failure">Why it cannot be read; null as long as that needs no person.</param>
/// <param name="IsKnown">False until a read has succeeded, and while reads fail.</param>
/// <param name="Age">The time since the figure was read.</param>
internal sealed record Reading<T>(T? Value, string? Failure, bool IsKnown, TimeSpan Age)
    where T : class;
