using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>Counts the requests that a node sends, and holds them back while it is closed.</summary>
internal sealed class RequestCountingHttpHandler : DelegatingHandler
{
    private TaskCompletionSource _gate = new();
    private int _requests;

    internal RequestCountingHttpHandler() => _gate.SetResult();

    internal int Requests => Volatile.Read(ref _requests);

    internal ConcurrentQueue<HttpStatusCode> Answers { get; } = [];

    internal ConcurrentQueue<ActivityTraceId> Traces { get; } = [];

    internal void Close() => _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal void Open() => _gate.SetResult();

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _requests);
        Traces.Enqueue(Activity.Current?.TraceId ?? default);
        await _gate.Task.WaitAsync(cancellationToken);
        HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
        Answers.Enqueue(response.StatusCode);
        return response;
    }
}
