using System.IO.Pipelines;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>Regularly writes an empty line to a response, so that the sender keeps waiting for its commands.</summary>
/// <param name="response">The body of the response.</param>
/// <param name="first">The longest wait for the first line. A long election leaves the sender little time.</param>
/// <param name="interval">The longest wait for any line.</param>
/// <param name="clock">Measures these times.</param>
internal sealed class KeepAlive(PipeWriter response, TimeSpan first, TimeSpan interval, TimeProvider clock)
{
    private static readonly byte[] EmptyLine = [(byte)'\n'];

    private long _writtenAt = clock.GetTimestamp();
    private TimeSpan _pause = first < interval ? first : interval;

    /// <summary>Waits for the next response of a command.</summary>
    public async ValueTask WaitAsync(Task next, CancellationToken cancellationToken)
    {
        while (!next.IsCompleted)
        {
            if (_pause - clock.GetElapsedTime(_writtenAt) is { Ticks: > 0 } left)
            {
                await next.WaitAsync(left, clock, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (next.IsCompleted)
                return;
            _writtenAt = clock.GetTimestamp();
            _pause = interval;
            await response.WriteAsync(EmptyLine, cancellationToken).ConfigureAwait(false);
        }
    }
}
