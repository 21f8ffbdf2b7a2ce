using Microsoft.AspNetCore.SignalR.Client;

namespace SignalRDevice;

/// <summary>Never gives up, and spreads the attempts of many devices over a few seconds.</summary>
internal sealed class EndlessRetryPolicy : IRetryPolicy
{
    public static TimeSpan NextDelay() => TimeSpan.FromMilliseconds(Random.Shared.Next(1_000, 5_000));

    public TimeSpan? NextRetryDelay(RetryContext retryContext) => NextDelay();
}
