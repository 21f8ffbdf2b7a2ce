using Catga.Cluster;

namespace Catga.Owners.Load.CatgaNode;

/// <summary>A keyed task that only owns its key.</summary>
internal sealed class IdleTask : IKeyedTask
{
    public Task RunAsync(string key, FencingToken fencingToken, CancellationToken cancellationToken) =>
        Task.Delay(Timeout.Infinite, cancellationToken);
}

internal sealed record CallTask(string Key) : ICommand<int>;

[ForwardToOwner<IdleTask>(nameof(CallTask.Key), TaskName = nameof(IdleTask))]
[NotTransactional]
internal sealed class CallTaskHandler : IRequestHandler<CallTask, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(CallTask request, CancellationToken cancellationToken) =>
        new(Environment.ProcessId);
}
