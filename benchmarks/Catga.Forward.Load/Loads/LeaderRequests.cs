namespace Catga.Forward.Load.Loads;

/// <summary>Counts the requests that the cluster's client of this node sends to one address.</summary>
internal sealed class LeaderRequests
{
    private int _count;

    public int Port { get; set; }

    public int Count => Volatile.Read(ref _count);

    public DelegatingHandler CreateHandler() => new Handler(this);

    private sealed class Handler(LeaderRequests requests) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri?.Port == requests.Port)
                Interlocked.Increment(ref requests._count);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
