using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Sending;

namespace Catga.Testing.Clusters;

/// <summary>Tracks the operations that the nodes of a cluster have started, but not finished.</summary>
internal sealed class NodeActivity
{
    private readonly ConcurrentDictionary<object, bool> _operations = new();
    private readonly ConditionalWeakTable<object, object?> _blocked = [];

    /// <summary>One object for each running operation.</summary>
    public IEnumerable<object> Operations => _operations.Keys;

    /// <summary>Adds an operation until the result is disposed.</summary>
    public IDisposable Begin()
    {
        Operation operation = new(this);
        _operations[operation] = true;
        return operation;
    }

    /// <summary>Records that an operation has outlasted a wait, so that no later wait includes it.</summary>
    public void MarkBlocked(object operation) => _blocked.TryAdd(operation, value: null);

    public bool IsBlocked(object operation) => _blocked.TryGetValue(operation, out _);

    private sealed class Operation(NodeActivity activity) : IDisposable
    {
        public void Dispose() => activity._operations.TryRemove(this, out _);
    }
}

/// <summary>Tracks each request. It runs outside the behaviors that set a forwarded command's deadline.</summary>
internal sealed class NodeActivityBehavior<TRequest, TResponse>(NodeActivity activity)
    : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        using IDisposable operation = activity.Begin();
        return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>Tracks each call to another node, including retries and calls that bypass the mediator.</summary>
internal sealed class NodeActivityTransport(HttpCommandTransport transport, NodeActivity activity) : ICommandTransport
{
    public async Task<ForwardedCommandResponse> SendAsync(
        string endpoint, ForwardedCommand command, TimeSpan limit, CancellationToken cancellationToken)
    {
        using IDisposable operation = activity.Begin();
        return await transport.SendAsync(endpoint, command, limit, cancellationToken).ConfigureAwait(false);
    }
}
