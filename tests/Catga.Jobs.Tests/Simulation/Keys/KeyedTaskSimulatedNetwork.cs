using Catga.Cluster;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Leadership;
using Catga.Cluster.Locks;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Keys;

/// <summary>Simulates the network that carries one node's requests to the leader and to other nodes.</summary>
[NotRegistered]
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class KeyedTaskSimulatedNetwork(KeyedTaskScenario scenario, KeyedTaskSimulatedNode sender)
    : IRequestHandler<LockBatch, LockBatchReply>, IClusterMessenger
{
    private SimulationContext World => scenario.World;

    public ValueTask<CatgaResult<LockBatchReply>> HandleAsync(LockBatch request, CancellationToken cancellationToken) =>
        AskLeaderAsync(locks => locks.HandleAsync(request, CancellationToken.None), cancellationToken);

    public async ValueTask<NodeAnswer<TResponse>> SendToLeaderAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default)
    {
        CatgaResult<HolderList> answer =
            await AskLeaderAsync(locks => locks.HandleAsync((ListHolders)(object)request, CancellationToken.None), cancellationToken);
        return new(null, answer.IsSuccess ? MessageOutcome.Executed : MessageOutcome.NotExecuted, (CatgaResult<TResponse>)(object)answer);
    }

    public async ValueTask<NodeAnswer<TResponse>> SendToNodeAsync<TResponse>(
        string nodeId, IRequest<TResponse> request, CancellationToken cancellationToken = default)
    {
        CatgaResult<Unit> answer = await CallAsync(
            scenario.Alive.FirstOrDefault(node => node.Name == nodeId),
            node => node.Services.GetRequiredService<BatchedLockClient>().HandleAsync(new KeysReleased(), CancellationToken.None),
            cancellationToken);
        return new(nodeId, MessageOutcome.Executed, (CatgaResult<TResponse>)(object)answer);
    }

    public ValueTask<IReadOnlyList<NodeAnswer<TResponse>>> SendToAllAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask<NodeAnswer<Unit>> PublishToNodeAsync(
        string nodeId, INotification notification, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<NodeAnswer<Unit>> PublishToLeaderAsync(
        INotification notification, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask<IReadOnlyList<NodeAnswer<Unit>>> PublishToAllAsync(
        INotification notification, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    private ValueTask<CatgaResult<T>> AskLeaderAsync<T>(
        Func<LockService, ValueTask<CatgaResult<T>>> ask, CancellationToken cancellationToken) =>
        CallAsync(
            scenario.Leader,
            async node =>
            {
                // This is what the cluster gate does for a forwarded request.
                using IDisposable? admission = node.Services.GetRequiredService<OwnLeadershipTracker>().Current is { } term
                    ? node.Services.GetRequiredService<LeadershipScope>().Enter(term)
                    : null;
                return await ask(node.Services.GetRequiredService<LockService>());
            },
            cancellationToken);

    // A request in flight still arrives after its sender has stopped waiting.
    private async ValueTask<CatgaResult<T>> CallAsync<T>(
        KeyedTaskSimulatedNode? receiver, Func<KeyedTaskSimulatedNode, ValueTask<CatgaResult<T>>> ask, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (World.Chance(World.Failures))
            _ = DeliverAsync();
        return await DeliverAsync().WaitAsync(cancellationToken);

        async Task<CatgaResult<T>> DeliverAsync()
        {
            CatgaResult<T> answer = CatgaError.Unavailable("The request is lost.");
            if (receiver is not null && !sender.IsDead && !World.Chance(World.Failures) && sender.IsConnectedTo(receiver))
            {
                await receiver.ReachAsync(CancellationToken.None);
                answer = await ask(receiver);
            }

            await sender.ReachAsync(CancellationToken.None);
            return World.Chance(World.Failures) ? CatgaError.Unavailable("The answer is lost.") : answer;
        }
    }
}
