using System.Net;
using System.Net.Sockets;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Lets a DNS lookup outlive the connection attempt that started it, and serve the next attempts.</summary>
internal sealed class DnsLookups(Func<string, Task<IPAddress[]>> query, TimeProvider clock)
{
    /// <summary>How long an answer is reused if it came too late for a caller. Other answers are not cached.</summary>
    public static readonly TimeSpan LateAnswerLifetime = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Lookup> _lookups = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether connecting to a host depends on a DNS server.</summary>
    public static bool AreNeededFor(string host) =>
        !IPAddress.TryParse(host, out _) && !host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    /// <summary>Describes the unanswered lookup that caused a connect timeout; null for other causes.</summary>
    public static string? Explain(Exception timeout) =>
        timeout.GetBaseException() is SocketException { SocketErrorCode: SocketError.TryAgain } cause
            ? cause.Message
            : null;

    /// <summary>Returns the addresses of a host.</summary>
    /// <exception cref="SocketException">The lookup has failed.</exception>
    public async Task<IPAddress[]> FindAsync(string host, CancellationToken cancellationToken)
    {
        Lookup lookup = JoinOrStart(host);
        try
        {
            Response answer = await lookup.Result.WaitAsync(cancellationToken).ConfigureAwait(false);
            return answer.Failure is { } failure
                ? throw new SocketException(
                    (int)failure.SocketErrorCode, $"The DNS lookup of {host} failed: {failure.Message}")
                : answer.Addresses;
        }
        catch (OperationCanceledException)
        {
            lock (_gate)
                lookup.IsLate = true;

            // SocketsHttpHandler keeps the cause of a connect timeout only if that is not a cancellation itself.
            throw new SocketException((int)SocketError.TryAgain, $"The DNS lookup of {host} got no answer in time");
        }
    }

    private Lookup JoinOrStart(string host)
    {
        lock (_gate)
        {
            return _lookups.TryGetValue(host, out Lookup? lookup) && (!lookup.Result.IsCompleted || IsReusable(lookup))
                ? lookup
                : _lookups[host] = new Lookup(AskAsync(host));
        }
    }

    private bool IsReusable(Lookup lookup) =>
        lookup is { IsLate: true, Result.IsCompletedSuccessfully: true }
        && lookup.Result.GetAwaiter().GetResult() is { Failure: null } answer
        && clock.GetElapsedTime(answer.Timestamp) < LateAnswerLifetime;

    // A failure is returned, because no caller may be left to observe an exception.
    private async Task<Response> AskAsync(string host)
    {
        try
        {
            return new Response(await query(host).ConfigureAwait(false), Failure: null, clock.GetTimestamp());
        }
        catch (SocketException failure)
        {
            return new Response([], failure, clock.GetTimestamp());
        }
    }

    private sealed record Response(IPAddress[] Addresses, SocketException? Failure, long Timestamp);

    private sealed record Lookup(Task<Response> Result)
    {
        public bool IsLate { get; set; }
    }
}
