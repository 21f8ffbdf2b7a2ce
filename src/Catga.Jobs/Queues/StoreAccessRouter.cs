using Catga.Cluster;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Jobs.Queues;

/// <summary>Knows whether this process can use the store itself, or has to ask the leader.</summary>
internal sealed class StoreAccessRouter(IRunStore store, IServiceProvider services, IClusterCoordinator? cluster = null)
{
    /// <summary>Whether only the leader of a cluster can use the store.</summary>
    internal bool NeedsLeader { get; } = cluster is not null && store is not ISharedJobStore;

    internal bool IsHere => !NeedsLeader || cluster!.Status.IsSelf;

    internal bool KnowsLeader => cluster?.Status.LeaderEndpoint is not null;

    /// <summary>This node's leadership term; null if it does not lead, or is about to hand over.</summary>
    internal LeadershipTerm? Leadership =>
        cluster?.Status.LeadershipTerm is { Ending.IsCancellationRequested: false } leadership ? leadership : null;

    internal string Node => cluster?.NodeId ?? Environment.MachineName;

    // The mediator collects the routes of all messages when it is created, and some of them need this class.
    internal ISender Sender => services.GetRequiredService<ISender>();

    /// <summary>Waits. A SQLite write blocks its thread, which must not be the thread that advances a clock.</summary>
    internal async Task PauseAsync(TimeSpan time, TimeProvider clock, CancellationToken cancellationToken)
    {
        await Task.Delay(time, clock, cancellationToken).ConfigureAwait(false);
        if (store.Queues.WaitsForHandlers)
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    /// <summary>Sends a request of a worker to the leader.</summary>
    /// <exception cref="CatgaException">The leader returned an error, or did not respond.</exception>
    internal async Task<T> AskLeaderAsync<T>(IRequest<T> request, CancellationToken cancellationToken)
    {
        CatgaResult<T> answer = await Sender.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return answer.IsSuccess ? answer.Value : throw new CatgaException(answer.Error);
    }

    /// <summary>Sends an idempotent request, and repeats it if a failover has left its outcome unknown.</summary>
    internal async Task<T> AskThroughFailoverAsync<T>(IRequest<T> request, CancellationToken cancellationToken)
    {
        try
        {
            return await AskLeaderAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (CatgaException failure) when (failure.Error.Code == ClusterErrorCodes.OutcomeUnknown)
        {
            return await AskLeaderAsync(request, cancellationToken).ConfigureAwait(false);
        }
    }
}
