using Polly;
using Polly.Retry;
using Polly.Timeout;

namespace Catga.Behaviors;

/// <summary>The settings of <see cref="RetryAttribute"/> and <see cref="TimeoutAttribute"/>.</summary>
/// <remarks>
/// These are Polly options. To configure a single request type, compare <c>Context.OperationKey</c> with the type name,
/// for example in <see cref="TimeoutStrategyOptions.TimeoutGenerator"/>.
/// </remarks>
public sealed class ResilienceOptions
{
    /// <summary>When and how often a request is retried. The outcome of an attempt is its error.</summary>
    /// <value>
    /// Default: up to 3 retries after an exception, <see cref="CatgaErrorCodes.Unavailable"/> or
    /// <see cref="CatgaErrorCodes.TimedOut"/>. The first delay is about 200 ms, and it doubles with each retry.
    /// </value>
    public RetryStrategyOptions<CatgaError?> Retry { get; set; } = new()
    {
        MaxRetryAttempts = 3,
        Delay = TimeSpan.FromMilliseconds(200),
        BackoffType = DelayBackoffType.Exponential,
        UseJitter = true,
        ShouldHandle = static attempt => new ValueTask<bool>(attempt.Outcome is
            { Exception: not (null or OperationCanceledException) }
            or { Result.Code: CatgaErrorCodes.Unavailable or CatgaErrorCodes.TimedOut }),
    };

    /// <summary>How long an attempt may take.</summary>
    /// <value>Default: 30 seconds.</value>
    public TimeoutStrategyOptions Timeout { get; set; } = new();
}
